package dev.kvorum.server.peer;

import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.net.NetworkAddress;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Why another member could not be reached, in the words operators of etcd search for.
final class DialFailure {
  private DialFailure() {}

  /// `dial tcp 10.0.0.1:2380: connect: connection refused`.
  static IOException of(SocketAddress address, Throwable why) {
    String reason =
        switch (why) {
          case ConnectTimeoutException ignored -> "i/o timeout";
          case ConnectException ignored -> "connect: " + withoutAddress(why);
          default -> withoutAddress(why);
        };
    return new IOException("dial " + NetworkAddress.text(address) + ": " + reason, why);
  }

  /// Whether the host is up but refused the connection.
  static boolean isRefusal(IOException failure) {
    return failure.getCause() instanceof ConnectException
        && String.valueOf(failure.getMessage()).endsWith("connection refused");
  }

  static IOException noSuchHost(String host, Throwable why) {
    return new IOException("dial tcp: lookup " + host + ": no such host", why);
  }

  /// Marks a failure on the way to a proxy, which tells nothing about the member and is never [#isRefusal].
  ///
  /// @param proxy null if the member was dialled directly
  static IOException through(@Nullable HttpProxy proxy, IOException failure) {
    return proxy == null ? failure : new IOException("proxyconnect tcp: " + proxy + ": " + failure.getMessage());
  }

  static IOException timeout(GoUrl member) {
    return new IOException("dial tcp " + member.address() + ": i/o timeout");
  }

  /// The JDK says `Connection refused`, and Netty adds the address.
  private static String withoutAddress(Throwable why) {
    String text = String.valueOf(why.getMessage());
    int address = text.indexOf(": ");
    return (address < 0 ? text : text.substring(0, address)).toLowerCase(Locale.ROOT);
  }
}
