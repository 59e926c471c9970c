package dev.kvorum.server.peer;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Picks one of a member's URLs, and keeps it until it fails. Any thread; concurrent reports of one failure advance by
/// only one URL.
final class UrlPicker {
  private static final Logger LOG = LoggerFactory.getLogger(UrlPicker.class);

  private final AtomicReference<List<GoUrl>> urls;

  /// @param urls not empty
  UrlPicker(List<GoUrl> urls) {
    this.urls = new AtomicReference<>(List.copyOf(urls));
  }

  /// What can be used of them.
  static List<GoUrl> usable(List<String> texts) {
    List<GoUrl> usable = new ArrayList<>();
    for (String text : texts) {
      try {
        usable.add(GoUrl.parse(text));
      } catch (ValueException e) {
        LOG.atWarn().addKeyValue("url", text).addKeyValue("error", e.getMessage()).log("passed over a peer URL");
      }
    }
    return usable;
  }

  GoUrl pick() {
    return all().getFirst();
  }

  /// All of them, the one in use first.
  List<GoUrl> all() {
    return Objects.requireNonNull(urls.get());
  }

  void failed(GoUrl url) {
    List<GoUrl> current = all();
    if (current.size() > 1 && current.getFirst().equals(url)) {
      List<GoUrl> next = new ArrayList<>(current.subList(1, current.size()));
      next.add(url);
      urls.compareAndSet(current, List.copyOf(next));
    }
  }

  /// @param latest not empty
  /// @return false when these are the same, in whatever order
  boolean update(List<GoUrl> latest) {
    if (Set.copyOf(latest).equals(Set.copyOf(all()))) {
      return false;
    }
    urls.set(List.copyOf(latest));
    return true;
  }
}
