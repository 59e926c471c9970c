package dev.kvorum.healing.succession;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.access.Credentials;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.request.AuthRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// A password is its own hash, and a token is `user.revision`.
class RootCheckTest {
  private final RootCheck check =
      new RootCheck(new Credentials(new PlainPasswords(), new SplittableRandom(1), new PlainTokens(), 0));
  @AutoClose private final StateMachine machine;

  private record PlainPasswords() implements Passwords {
    @Override
    public void hash(String password, Reply<Bytes> reply) {
      reply.complete(Bytes.utf8(password));
    }

    @Override
    public void check(String password, Bytes hash, Reply<Boolean> reply) {
      reply.complete(Bytes.utf8(password).equals(hash));
    }
  }

  private record PlainTokens() implements SignedTokens {
    @Override
    public String sign(Identity who) {
      return who.user() + "." + who.authRevision();
    }

    @Override
    public @Nullable Identity verify(String token) {
      int dot = token.indexOf('.');
      return dot < 0 ? null : new Identity(token.substring(0, dot), Long.parseLong(token.substring(dot + 1)));
    }
  }

  RootCheckTest() throws IOException {
    machine = StateMachine.open(new MemoryDisk(), Path.of("/db"), StateOptions.defaults());
    String hash = Base64.getEncoder().encodeToString(Bytes.utf8("secret").array());
    List.of("root", "bob").forEach(name -> apply(new AuthRequest.UserAdd(name, "", null, hash)));
    apply(new AuthRequest.UserGrantRole("root", "root"));
  }

  private void apply(AuthRequest.Change change) {
    machine.auth().apply(machine.backend().batch(), change);
  }

  /// The user, or the refusal.
  private String outcome(String user, String password, @Nullable String token, @Nullable String certificate) {
    List<String> outcomes = new ArrayList<>();
    check.check(
        machine.auth().view(), CommandRequest.newBuilder().setUser(user).setPassword(password).build(),
        new Caller(token, certificate, "test", Runnable::run), known -> {},
        Reply.of(outcomes::add, why -> outcomes.add(why.text())));
    return String.join(" and ", outcomes);
  }

  @Test
  void onlyRootPassesOnceAuthenticationIsEnabled() {
    assertThat(outcome("", "", null, null)).isEmpty();
    apply(new AuthRequest.Enable());
    long revision = machine.auth().view().revision();
    assertThat(outcome("root", "secret", null, null)).isEqualTo("root");
    assertThat(outcome("", "", "root." + revision, null)).isEqualTo("root");
    assertThat(outcome("", "", null, "root")).isEqualTo("root");
    assertThat(outcome("bob", "secret", null, "root")).contains("permission denied");
    assertThat(outcome("", "", "bob." + revision, "root")).contains("permission denied");
    assertThat(outcome("", "", null, "bob")).contains("permission denied");
    assertThat(outcome("root", "wrong", null, null)).contains("authentication failed");
    assertThat(outcome("nobody", "secret", null, null)).contains("authentication failed");
    assertThat(outcome("", "", "root." + (revision - 1), null)).contains("invalid auth token");
    assertThat(outcome("", "", "forged", "root")).contains("invalid auth token");
    assertThat(outcome("", "", null, null)).contains("user name is empty");
  }

  @Test
  void aRememberedPasswordEndsWithItsChange() {
    apply(new AuthRequest.Enable());
    assertThat(outcome("root", "secret", null, null)).isEqualTo("root");
    apply(new AuthRequest.UserChangePassword("root", "", "bmV3"));
    assertThat(outcome("root", "secret", null, null)).contains("authentication failed");
  }
}
