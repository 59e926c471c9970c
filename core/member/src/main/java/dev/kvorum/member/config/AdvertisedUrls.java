package dev.kvorum.member.config;

import java.util.List;

/// The URLs that a member advertises to peers and to clients.
public record AdvertisedUrls(List<String> peer, List<String> client) {
  public static final AdvertisedUrls DEFAULT =
      new AdvertisedUrls(List.of("http://localhost:2380"), List.of("http://localhost:2379"));
}
