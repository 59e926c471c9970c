package dev.kvorum.interop.trial;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/// A Java agent that makes a member leak memory for each request, and descriptors for its connections. It shows that an
/// [Endurance] run finds such leaks.
public final class PlantedLeak implements ClassFileTransformer, CodeTransform {
  private static final Queue<Object> LEAKED = new ConcurrentLinkedQueue<>();
  private static final AtomicLong CONNECTIONS = new AtomicLong();

  private final String leak;
  private final String className;
  private final String methodName;

  /// @param leak the method of this class that the other method calls first
  private PlantedLeak(String leak, String className, String methodName) {
    this.leak = leak;
    this.className = className;
    this.methodName = methodName;
  }

  /// Writes the agent's jar, which has only this class.
  static Path pack(Path directory) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", PlantedLeak.class.getName());
    Path jar = directory.resolve("leak.jar");
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream code = PlantedLeak.class.getResourceAsStream("PlantedLeak.class")) {
      out.putNextEntry(new JarEntry(PlantedLeak.class.getName().replace('.', '/') + ".class"));
      code.transferTo(out);
    }
    return jar;
  }

  public static void premain(String arguments, Instrumentation jvm) {
    jvm.addTransformer(new PlantedLeak("request", "dev/kvorum/node/call/RpcDispatcher", "start"));
    jvm.addTransformer(new PlantedLeak("connection", "dev/kvorum/server/net/Listener", "accepted"));
  }

  /// Keeps 96 bytes, with the array's header and the queue's node.
  public static void request() {
    LEAKED.add(new byte[68]);
  }

  /// Keeps one descriptor for each 100 calls.
  public static void connection() throws IOException {
    if (CONNECTIONS.incrementAndGet() % 100 == 0) {
      LEAKED.add(new FileInputStream("/dev/null"));
    }
  }

  @Override
  public byte @Nullable [] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] code) {
    if (!className.equals(name)) {
      return null;
    }
    ClassTransform plant =
        ClassTransform.transformingMethodBodies(method -> method.methodName().equalsString(methodName), this);
    return ClassFile.of().transformClass(ClassFile.of().parse(code), plant);
  }

  @Override
  public void atStart(CodeBuilder method) {
    method.invokestatic(ClassDesc.of(PlantedLeak.class.getName()), leak, ConstantDescs.MTD_void);
  }

  @Override
  public void accept(CodeBuilder method, CodeElement element) {
    method.with(element);
  }
}
