package dev.kvorum.healing;

import dev.kvorum.member.Extension;
import java.util.List;

final class HealingFixtures {
  static final Extension.Factory HEALING = (local, actions) -> List.of(new Healing(local, actions));

  private HealingFixtures() {}
}
