package dev.kvorum.env.store;

import dev.kvorum.env.Disk;
import dev.kvorum.env.NativeText;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The address of an [ObjectStore]. Its `toString` is the URL, which holds no secret.
public sealed interface StoreUrl {
  /// @throws ParseException with a reason for the user, which quotes no part of `text`
  static StoreUrl parse(String text) throws ParseException {
    return StoreUrlSyntax.parse(text);
  }

  /// Quick, and makes no request to the store.
  ObjectStore open(Disk disk) throws IOException;

  /// `file:///path`.
  record Directory(Path path) implements StoreUrl {
    @Override
    public ObjectStore open(Disk disk) {
      return new FileStore(disk, path);
    }

    @Override
    public String toString() {
      String text = NativeText.text(path).replace(File.separatorChar, '/');
      return (text.startsWith("/") ? "file://" : "file:///") + StoreUrlSyntax.escape(text);
    }
  }

  /// `s3://name/prefix?endpoint=…&region=…&path-style=…`. A parameter that the URL does not have is null.
  ///
  /// @param prefix empty, or ends with `/`
  record Bucket(
      String name, String prefix, @Nullable URI endpoint, @Nullable String region, @Nullable Boolean pathStyle)
      implements StoreUrl {
    /// Applies the rules of the parameter `endpoint` to a value from another source.
    ///
    /// @param source the name of the setting, for the error
    public static URI parseEndpoint(String source, String text) throws ParseException {
      return StoreUrlSyntax.endpoint(source, text);
    }

    @Override
    public ObjectStore open(Disk disk) throws IOException {
      return S3Module.open(this);
    }

    @Override
    public String toString() {
      StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
      if (endpoint != null) {
        query.add("endpoint=" + StoreUrlSyntax.escape(endpoint.toString()).replace("&", "%26"));
      }
      if (region != null) {
        query.add("region=" + region);
      }
      if (pathStyle != null) {
        query.add("path-style=" + pathStyle);
      }
      String path = ("/" + prefix).substring(0, prefix.length());
      return ("s3://" + name + StoreUrlSyntax.escape(path) + query).replace("@", "%40");
    }
  }
}
