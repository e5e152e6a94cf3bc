package dev.millrace.demo.targets;

import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.SinkImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Provides an Iceberg warehouse in the demo's folder as its target. */
public final class IcebergDemo implements DemoTargetType {
  @Override
  public String name() {
    return "iceberg";
  }

  @Override
  public Optional<AddressOption> address() {
    return Optional.empty();
  }

  @Override
  public DemoTarget start(DemoPlace place) {
    return new Warehouse(place.folder().resolve("lake"));
  }

  private record Warehouse(Path folder) implements DemoTarget {
    @Override
    public String title() {
      return "Iceberg warehouse " + folder;
    }

    @Override
    public String address() {
      return folder.toString();
    }

    @Override
    public String variable() {
      return "ICEBERG_WAREHOUSE";
    }

    @Override
    public boolean isAudited() {
      return true;
    }

    @Override
    public String configured(String address) {
      return "{type: iceberg, warehouse: \"%s\", index_folder: \"%s-index\", commit_interval: 2s}"
          .formatted(address, address);
    }

    @Override
    public Optional<String> example() throws IOException {
      try (IcebergImage image = IcebergImage.in(folder)) {
        return image.example();
      }
    }

    @Override
    public SinkImage read() throws IOException {
      try (IcebergImage image = IcebergImage.in(folder)) {
        return image.read();
      }
    }

    @Override
    public AutoCloseable end() {
      return () -> {};
    }
  }
}
