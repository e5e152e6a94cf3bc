package dev.millrace.targets.postgres.connection;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A socket that keeps receiving while a write blocks. The driver reads only after it has sent all
 * statements of a round trip, and expects 250 bytes for each. If the server sends much more, such
 * as a trigger's notices, each side would wait forever for the other to read.
 */
final class DrainingSocket extends Socket {
  private static final Executor SOON =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

  /** A large value is sent in parts, so that a slow network shows progress. */
  private static final int PART_BYTES = 1 << 17;

  private volatile long lastTrafficNanos = System.nanoTime();

  /** Guards the fields below, and is never held while the network blocks. */
  private final Object lock = new Object();

  private final Queue<ByteArrayInputStream> drained = new ArrayDeque<>();
  private boolean isWriting;
  private boolean isReading;
  private boolean isWatched;

  /** Whether bytes were sent or received this recently. Thread-safe. */
  boolean hadTrafficWithin(Duration time) {
    return System.nanoTime() - lastTrafficNanos < time.toNanos();
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return new Input(super.getInputStream());
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new Output(super.getOutputStream(), super.getInputStream());
  }

  private void drain(InputStream network) {
    synchronized (lock) {
      try {
        while (isWriting && !isReading && network.available() > 0) {
          drained.add(new ByteArrayInputStream(network.readNBytes(network.available())));
        }
        isWatched = isWriting;
      } catch (IOException e) {
        // The socket is broken. The blocked write fails too, and reports the error.
        isWatched = false;
      }
      if (isWatched) {
        SOON.execute(() -> drain(network));
      }
    }
  }

  private final class Output extends OutputStream {
    private final OutputStream out;
    private final InputStream in;

    Output(OutputStream out, InputStream in) {
      this.out = out;
      this.in = in;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      synchronized (lock) {
        isWriting = true;
        if (!isWatched) {
          isWatched = true;
          SOON.execute(() -> drain(in));
        }
      }
      try {
        for (int sent = 0; sent < length; sent += PART_BYTES) {
          out.write(bytes, offset + sent, Math.min(PART_BYTES, length - sent));
          lastTrafficNanos = System.nanoTime();
        }
      } finally {
        synchronized (lock) {
          isWriting = false;
        }
      }
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }

  private final class Input extends InputStream {
    private final InputStream in;

    Input(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      synchronized (lock) {
        ByteArrayInputStream first = drained.peek();
        if (first != null) {
          int count = first.read(bytes, offset, length);
          if (first.available() == 0) {
            drained.remove();
          }
          return count;
        }
        isReading = true;
      }
      try {
        int count = in.read(bytes, offset, length);
        lastTrafficNanos = System.nanoTime();
        return count;
      } finally {
        synchronized (lock) {
          isReading = false;
        }
      }
    }

    @Override
    public int available() throws IOException {
      synchronized (lock) {
        ByteArrayInputStream first = drained.peek();
        return first == null ? in.available() : first.available();
      }
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
