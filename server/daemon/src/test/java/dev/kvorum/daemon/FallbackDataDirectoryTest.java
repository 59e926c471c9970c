package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FallbackDataDirectoryTest {
  @TempDir private Path working;
  @TempDir private Path root;

  private ServerConfig chosen(String... flags) throws IOException {
    StartRequest.Serve request = (StartRequest.Serve) Arguments.read("etcd", List.of(flags), Map.of(), () -> "");
    return FallbackDataDirectory.apply(request.config(), working, root);
  }

  @Test
  void aNewMemberStaysInTheWorkingDirectory() throws IOException {
    Files.createDirectory(root.resolve("tmp"));
    assertThat(chosen().dataDir()).isEqualTo(Path.of("default.etcd"));
    assertThat(chosen("--data-dir=tmp").dataDir()).isEqualTo(Path.of("tmp"));
  }

  @Test
  void aVolumeWithTheDefaultNameIsUsedEvenIfEmpty() throws IOException {
    Path volume = Files.createDirectory(root.resolve("a.etcd"));
    assertThat(chosen("--name=a").dataDir()).isEqualTo(volume);
    assertThat(chosen("--name=a").walDir()).isEqualTo(volume.resolve("member/wal"));
  }

  @Test
  void aMemberIsFoundUnderAnyRelativeName() throws IOException {
    Files.createDirectories(root.resolve("data/member"));
    ServerConfig config = chosen("--data-dir=data", "--wal-dir=log");
    assertThat(config.dataDir()).isEqualTo(root.resolve("data"));
    assertThat(config.walDir()).isEqualTo(root.resolve("log"));
  }

  @Test
  void anEmptyVolumeDoesNotHideAMember() throws IOException {
    Files.createDirectories(working.resolve("default.etcd/member"));
    Files.createDirectory(root.resolve("default.etcd"));
    assertThat(chosen().dataDir()).isEqualTo(Path.of("default.etcd"));
  }

  @Test
  void twoMembersNeedAnAbsolutePath() throws IOException {
    Files.createDirectories(working.resolve("default.etcd/member"));
    Path volume = Files.createDirectories(root.resolve("default.etcd/member")).getParent();
    assertThatIOException().isThrownBy(this::chosen).withMessageEndingWith("choose one with an absolute --data-dir");
    assertThat(chosen("--data-dir=" + volume).dataDir()).isEqualTo(volume);
  }
}
