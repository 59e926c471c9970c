package dev.kvorum.interop.console;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// A web site on the loopback address whose page tries to put keys.
final class OtherSite implements AutoCloseable {
  private static final String PUTS =
      """
      const [url, prefix] = arguments;
      const put = (way) => JSON.stringify({key: btoa(prefix + way)});
      const socket = new WebSocket(url.replace('http', 'ws'));
      socket.onopen = () => socket.send(put('socket'));
      document.body.innerHTML = `<iframe name=response></iframe>
          <form action="${url}" method=post enctype=text/plain target=response><input name='${put('form')}'></form>`;
      document.forms[0].submit();
      return Promise.allSettled([
        fetch(url, {method: 'POST', headers: {'Content-Type': 'application/json'}, body: put('fetch')}),
        fetch(url, {method: 'POST', mode: 'no-cors', body: put('no-cors')}),
        new Promise((resolve) => socket.onclose = resolve),
        new Promise((resolve) => document.querySelector('iframe').onload = resolve),
      ]).then(() => null);
      """;

  private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  OtherSite() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().set("Content-Type", "text/html");
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
  }

  String origin(String host) {
    return "http://" + host + ":" + server.getAddress().getPort();
  }

  /// Tries four puts from the open page, each with another kind of request, and waits for the responses.
  static void tryPuts(Browser browser, String url, String prefix) {
    browser.run(PUTS, url, prefix);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
