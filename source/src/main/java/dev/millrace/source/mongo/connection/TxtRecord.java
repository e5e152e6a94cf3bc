package dev.millrace.source.mongo.connection;

import com.mongodb.MongoCredential;
import com.mongodb.MongoSecurityException;
import com.mongodb.internal.dns.JndiDnsClient;
import com.mongodb.spi.dns.DnsClient;
import com.mongodb.spi.dns.DnsClientProvider;
import com.mongodb.spi.dns.DnsException;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * One look-up of the TXT record from which a {@code mongodb+srv://} URI gets its {@code
 * authSource}. The driver reads it only once, whereas it keeps looking for the servers. So a client
 * that was created while DNS lacked the name, as during a pause of an Atlas cluster, later finds
 * the servers and logs in to the wrong database. Its login is marked, so that a rejection is not
 * taken for a wrong password.
 */
public final class TxtRecord implements DnsClient {
  /** The client that the driver would choose. */
  static final DnsClient SYSTEM_DNS =
      ServiceLoader.load(DnsClientProvider.class)
          .findFirst()
          .map(DnsClientProvider::create)
          .orElseGet(JndiDnsClient::new);

  private static final String MARK = "MILLRACE_WITHOUT_TXT_RECORD";

  private final DnsClient dns;
  private boolean hasFailed;

  TxtRecord(DnsClient dns) {
    this.dns = dns;
  }

  @Override
  public List<String> getResourceRecordData(String name, String type) {
    try {
      return dns.getResourceRecordData(name, type);
    } catch (DnsException unknownNameOrNoAnswer) {
      hasFailed = true;
      return List.of();
    }
  }

  /** Marks a login whose database the record could have changed. */
  MongoCredential marked(MongoCredential login) {
    return hasFailed && !login.getSource().equals("$external")
        ? login.withMechanismProperty(MARK, true)
        : login;
  }

  /** Whether this error is a failed login that only a new client can repeat with the record. */
  public static boolean wasMissingFor(@Nullable Throwable error) {
    return error instanceof MongoSecurityException login
        && login.getCredential().getMechanismProperty(MARK, false);
  }
}
