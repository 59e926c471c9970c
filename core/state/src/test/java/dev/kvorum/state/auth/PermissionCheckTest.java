package dev.kvorum.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermissionCheckTest {
  private static final Bytes KEY = Bytes.utf8("b");

  /// The user that requests key `b`, and that user's permissions.
  private enum Who {
    NOBODY(null),
    WITHOUT_RIGHTS(null),
    NEIGHBOUR("c"),
    READER("b"),
    WRITER("b"),
    OWNER("b"),
    ROOT(null);

    private final @Nullable String key;

    Who(@Nullable String key) {
      this.key = key;
    }

    boolean mayRead() {
      return this == READER || this == OWNER || this == ROOT;
    }

    boolean mayWrite() {
      return this == WRITER || this == OWNER || this == ROOT;
    }

    PermissionCheck check() {
      int type = this == READER ? Permission.READ : this == WRITER ? Permission.WRITE : Permission.READ_WRITE;
      Role role = new Role("r", key == null ? List.of() : List.of(new Permission(type, Bytes.utf8(key), Bytes.EMPTY)));
      User user = new User("u", Bytes.EMPTY, List.of(this == ROOT ? AuthStore.ROOT : "r"), null);
      AuthView view = new AuthView(true, 9, Map.of("u", user), Map.of("r", role));
      return new PermissionCheck(
          view, this == NOBODY ? Identity.NOBODY : view.identity("u"), PermissionCheck.Attached.UNKNOWN);
    }
  }

  /// An operation on key `b`.
  private record Asked(Op op, boolean reads, boolean writes) {}

  private static List<Asked> operations() {
    return List.of(
        new Asked(Request.Range.of(KEY, Bytes.EMPTY), true, false),
        new Asked(Request.Put.of(KEY, Bytes.EMPTY), false, true),
        new Asked(new Request.Put(KEY, Bytes.EMPTY, 0, true, false, false), true, true),
        new Asked(Request.DeleteRange.of(KEY, Bytes.EMPTY), false, true),
        new Asked(new Request.DeleteRange(KEY, Bytes.EMPTY, true), true, true));
  }

  private static Compare compare() {
    return new Compare(Compare.Result.EQUAL, Compare.Target.VERSION, KEY, Bytes.EMPTY, 0, Bytes.EMPTY);
  }

  /// Each operation alone, and in either branch of txns up to three deep; and the guard of each such txn.
  private static List<Asked> everyNesting() {
    List<Asked> all = new ArrayList<>();
    List<Asked> level = new ArrayList<>(operations());
    level.add(new Asked(new Request.Txn(List.of(compare()), List.of(), List.of()), true, false));
    all.addAll(level);
    for (int depth = 1; depth <= 3; depth++) {
      List<Asked> deeper = new ArrayList<>();
      for (Asked one : level) {
        List<Op> branch = List.of(one.op());
        deeper.add(new Asked(new Request.Txn(List.of(), branch, List.of()), one.reads(), one.writes()));
        deeper.add(new Asked(new Request.Txn(List.of(), List.of(), branch), one.reads(), one.writes()));
      }
      all.addAll(deeper);
      level = deeper;
    }
    return all;
  }

  @Test
  void anOperationIsRefusedAlikeHoweverDeepItIsNested() {
    int judged = 0;
    for (Who who : Who.values()) {
      PermissionCheck check = who.check();
      for (Asked asked : everyNesting()) {
        boolean may = (!asked.reads() || who.mayRead()) && (!asked.writes() || who.mayWrite());
        EtcdError expected =
            may ? null : who == Who.NOBODY ? EtcdError.USER_EMPTY : EtcdError.PERMISSION_DENIED;
        assertThat(check.refusal((Request) asked.op())).as("%s: %s", who, asked.op()).isEqualTo(expected);
        judged++;
      }
    }
    assertThat(judged).isEqualTo(Who.values().length * 6 * (1 + 2 + 4 + 8));
  }

  /// Permissions for [b,d), [d,f), the key k and everything from x on.
  @ParameterizedTest
  @CsvSource({
    "b,,true", "a,,false", "c,,true", "f,,false", "k,,true", "kk,,false", "z,,true",
    "b,d,true", "b,f,true", "b,g,false", "a,c,false", "b,0,false", "f,k,false",
    "k,l,false", "x,z,true", "x,0,true", "y,0,true", "w,0,false",
    "c,b,true", "a,a,false"
  })
  void permissionsThatTouchMakeOne(String key, @Nullable String end, boolean may) {
    Rights rights = new Rights(false);
    rights.add(new Permission(Permission.READ, Bytes.utf8("b"), Bytes.utf8("d")));
    rights.add(new Permission(Permission.READ, Bytes.utf8("d"), Bytes.utf8("f")));
    rights.add(new Permission(Permission.READ, Bytes.utf8("k"), Bytes.EMPTY));
    rights.add(new Permission(Permission.READ, Bytes.utf8("x"), Bytes.wrap(new byte[1])));
    Bytes to = end == null ? Bytes.EMPTY : end.equals("0") ? Bytes.wrap(new byte[1]) : Bytes.utf8(end);
    KeyRange asked = KeyRange.decode(Bytes.utf8(key), to);
    assertThat(rights.mayRead(asked)).isEqualTo(may);
    assertThat(rights.mayWrite(asked)).isFalse();
  }

  /// CVE-2026-73499 of etcd: one key's reader watched everything by asking for a range without an end.
  @Test
  void whoMayReadOneKeyMayNotReadFromItOn() {
    PermissionCheck reader = Who.READER.check();
    assertThat(reader.reading(KeyRange.single(KEY))).isNull();
    assertThat(reader.reading(KeyRange.from(KEY))).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(reader.reading(KeyRange.all())).isEqualTo(EtcdError.PERMISSION_DENIED);
  }

  @Test
  void everybodyMayDoEverythingWhileAuthenticationIsOff() {
    AuthView off = new AuthView(false, 9, new TreeMap<>(), new TreeMap<>());
    PermissionCheck nobody = new PermissionCheck(off, Identity.NOBODY, PermissionCheck.Attached.UNKNOWN);
    for (Asked asked : everyNesting()) {
      assertThat(nobody.refusal((Request) asked.op())).isNull();
    }
    assertThat(nobody.ruling()).isNull();
    assertThat(nobody.signedIn()).isNull();
  }
}
