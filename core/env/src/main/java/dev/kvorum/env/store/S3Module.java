package dev.kvorum.env.store;

import dev.kvorum.env.Platform;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Loads the optional module `s3`, from the class path or from `kvorum-s3.jar` beside the program's only jar.
final class S3Module {
  private static final String UNIX_JAR = "(?s)/[^:]*/(kvorum|etcdctl)\\.jar";
  private static final String WINDOWS_JAR = "\\p{Alpha}:\\\\[^;]*\\\\kvorum\\.jar";

  private static @Nullable ClassLoader loader;

  private S3Module() {}

  static ObjectStore open(StoreUrl.Bucket bucket) throws IOException {
    try {
      return Class.forName("dev.kvorum.s3.S3Store", true, loader())
          .asSubclass(ObjectStore.class)
          .getConstructor(StoreUrl.Bucket.class, Map.class)
          .newInstance(bucket, System.getenv());
    } catch (ClassNotFoundException e) {
      throw new IOException(
          "s3:// needs lib/kvorum-s3.jar of the Kvorum archive; an embedded member supports only file://", e);
    } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
      throw new IOException("the S3 module is damaged or belongs to another build: " + e, e);
    }
  }

  private static synchronized ClassLoader loader() throws IOException {
    if (loader == null) {
      // The launchers pass one absolute path. The directory of any other application is not searched.
      String classPath = System.getProperty("java.class.path", "");
      URL[] jars =
          classPath.matches(Platform.IS_WINDOWS ? WINDOWS_JAR : UNIX_JAR)
              ? new URL[] {Path.of(classPath).resolveSibling("kvorum-s3.jar").toUri().toURL()}
              : new URL[0];
      loader = new URLClassLoader("s3", jars, S3Module.class.getClassLoader());
    }
    return loader;
  }
}
