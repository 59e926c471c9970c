package dev.kvorum.spring;

import dev.kvorum.client.KeyRange;
import dev.kvorum.spring.EtcdProperties.Format;

/// The keys that an [ImportLocation] stands for.
///
/// @param key a prefix for [Format#KEY_VALUE], and otherwise the key of the document
record Import(ImportLocation location, String key, Format format) {
  KeyRange range() {
    return format == Format.KEY_VALUE ? KeyRange.prefix(key) : KeyRange.of(key);
  }

  /// The name of the property source.
  @Override
  public String toString() {
    return ImportLocation.SCHEME + key;
  }
}
