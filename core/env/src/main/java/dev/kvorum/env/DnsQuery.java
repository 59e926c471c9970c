package dev.kvorum.env;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/// One question to a name server, through the JDK's DNS client. Blocks.
final class DnsQuery {
  private DnsQuery() {}

  /// @param name a full name, without a trailing dot
  /// @return the data of each record as in a zone file; empty if the name has no record of that type
  /// @throws IOException if no server answers, or the name does not exist
  static List<String> records(String server, String name, String type) throws IOException {
    Hashtable<String, String> settings = new Hashtable<>(); // as JNDI wants it
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, server);
    try {
      InitialDirContext dns = new InitialDirContext(settings);
      try {
        Attribute found = dns.getAttributes(name, new String[] {type}).get(type);
        List<String> records = new ArrayList<>();
        for (int i = 0; found != null && i < found.size(); i++) {
          records.add(found.get(i).toString());
        }
        return records;
      } finally {
        dns.close();
      }
    } catch (NamingException e) {
      String why = e instanceof NameNotFoundException ? "no such host" : e.getMessage();
      throw new IOException("lookup " + name + ": " + why, e);
    }
  }
}
