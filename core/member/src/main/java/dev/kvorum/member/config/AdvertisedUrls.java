package dev.kvorum.member.config;

import java.util.List;

/// Where a member says that it is reached: by the others, and by clients.
public record AdvertisedUrls(List<String> peer, List<String> client) {
  public static final AdvertisedUrls DEFAULT =
      new AdvertisedUrls(List.of("http://localhost:2380"), List.of("http://localhost:2379"));
}
