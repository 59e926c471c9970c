package dev.kvorum.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.NamedObjects;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Position;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

class CatalogOutlineTest {
  @SeededTest
  void theOutlineHasTheSpansOfTheWholeCatalog(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    NamedObjects objects = new NamedObjects();
    ObjectName tail = objects.first();
    objects.snapshot(tail);
    for (int millis = 1; millis < 2_100; millis++) {
      long index = tail.index() + random.nextInt(3);
      if (random.nextInt(100) == 0 || tail.sequence() % 1_000 == 998) {
        objects.log(tail, index + 2, millis); // of an old leader
      }
      if (millis % 450 == 0) {
        tail = objects.after(tail, ObjectName.Kind.GAP, index + 10, millis);
      } else {
        tail = objects.log(tail, index, millis);
      }
      if (random.nextInt(60) == 0) {
        objects.snapshot(tail);
      }
    }
    assertThat(ends(Catalog.outline(objects.history()).spans()))
        .hasSizeGreaterThan(1)
        .isEqualTo(ends(Catalog.read(objects.history()).spans()));
  }

  private static List<List<Position>> ends(List<Chain> spans) {
    return spans.stream().map(span -> List.of(span.start(), span.end())).toList();
  }
}
