package dev.kvorum.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DescriptorPathsTest {
  @ParameterizedTest
  @CsvSource({
    "/dev/stdout, true", "/dev/fd/63, true", "/proc/1/fd/1, true", "/proc/self/fd/9/etcd.log, false",
    "/dev/shm/etcd.log, false"
  })
  void onlyTheNameOfADescriptorMatches(String name, boolean matches) {
    assertThat(DescriptorPaths.matches(Path.of(name))).isEqualTo(matches);
  }
}
