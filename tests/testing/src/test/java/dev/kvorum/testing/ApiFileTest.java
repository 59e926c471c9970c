package dev.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Each nested type stands for one version of the same public type.
class ApiFileTest {
  public interface Original {
    List<String> get(int key);
  }

  public interface WithDefaultMethod {
    List<String> get(int key);

    default void close() {}
  }

  public interface WithImplementation {
    default List<String> get(int key) {
      return List.of();
    }
  }

  public interface WithAbstractMethod {
    List<String> get(int key);

    void close();
  }

  public interface WithOtherParameter {
    List<String> get(long key);
  }

  public interface WithOtherTypeArgument {
    List<Path> get(int key);
  }

  public interface WithException {
    List<String> get(int key) throws IOException;
  }

  interface NotPublic {
    List<String> get(int key);
  }

  public static class Open {}

  public static final class Final {}

  public abstract static class Abstract {}

  public static class Closeable implements AutoCloseable {
    @Override
    public void close() {}
  }

  public static class OnlyClose {
    public void close() {}
  }

  public static class StaticClose {
    public static void close() {}
  }

  public record Pair(int first, int second) {}

  public record SwappedPair(int second, int first) {}

  public enum TwoConstants {
    ONE,
    TWO
  }

  public enum OneConstant {
    ONE
  }

  @Target({ElementType.TYPE, ElementType.METHOD})
  public @interface OptionalElement {
    int size() default 1;
  }

  @Target({ElementType.TYPE, ElementType.METHOD})
  public @interface RequiredElement {
    int size();
  }

  @Target(ElementType.TYPE)
  public @interface FewerTargets {
    int size() default 1;
  }

  static Stream<Arguments> breaks() {
    return Stream.of(
        Arguments.of(Original.class, WithAbstractMethod.class),
        Arguments.of(Original.class, WithOtherParameter.class),
        Arguments.of(Original.class, WithOtherTypeArgument.class),
        Arguments.of(Original.class, WithException.class),
        Arguments.of(Original.class, NotPublic.class),
        Arguments.of(WithDefaultMethod.class, Original.class),
        Arguments.of(WithImplementation.class, Original.class),
        Arguments.of(Open.class, Final.class),
        Arguments.of(Open.class, Abstract.class),
        Arguments.of(Closeable.class, OnlyClose.class),
        Arguments.of(OnlyClose.class, StaticClose.class),
        Arguments.of(Pair.class, SwappedPair.class),
        Arguments.of(TwoConstants.class, OneConstant.class),
        Arguments.of(OptionalElement.class, RequiredElement.class),
        Arguments.of(OptionalElement.class, FewerTargets.class));
  }

  @ParameterizedTest
  @MethodSource("breaks")
  void aBreakFailsAndCannotBeAccepted(Class<?> before, Class<?> after, @TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("api.txt"), signatures(before));

    assertThatThrownBy(() -> new ApiFile(file, true).check(signatures(after))).hasMessageContaining("break a caller");
    assertThat(Files.readAllLines(file)).containsExactlyElementsOf(signatures(before));
  }

  static Stream<Arguments> additions() {
    return Stream.of(
        Arguments.of(Original.class, WithDefaultMethod.class),
        Arguments.of(Original.class, WithImplementation.class),
        Arguments.of(Final.class, Open.class),
        Arguments.of(OnlyClose.class, Closeable.class),
        Arguments.of(OneConstant.class, TwoConstants.class),
        Arguments.of(RequiredElement.class, OptionalElement.class),
        Arguments.of(FewerTargets.class, OptionalElement.class));
  }

  @ParameterizedTest
  @MethodSource("additions")
  void anAdditionFailsUntilItIsAccepted(Class<?> before, Class<?> after, @TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("api.txt"), signatures(before));
    ApiFile strict = new ApiFile(file, false);

    strict.checkCompatible(signatures(after));
    assertThatThrownBy(() -> strict.check(signatures(after))).hasMessageContaining("checks/accept-api");
    new ApiFile(file, true).check(signatures(after));
    strict.check(signatures(after));
  }

  public interface Leaking {
    List<Arguments> hidden();

    Path allowed();
  }

  @Test
  void aTypeOfAnotherPackageIsFoundInATypeArgument() {
    assertThat(ApiFile.linesWithOtherTypes(Signatures.of(Leaking.class), "dev.kvorum.testing"))
        .singleElement()
        .asString()
        .contains("hidden()");
  }

  private static SortedSet<String> signatures(Class<?> version) {
    SortedSet<String> lines = new TreeSet<>();
    Signatures.of(version).forEach(line -> lines.add(line.replace("$" + version.getSimpleName(), "$Type")));
    return lines;
  }
}
