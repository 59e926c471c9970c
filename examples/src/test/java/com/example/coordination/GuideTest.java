package com.example.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class GuideTest {
  private static final Path GUIDE = Path.of("../docs/java/coordination.md");
  private static final Pattern LINK_OR_CODE = Pattern.compile("(?s)\\(([\\w./]+\\.java)\\)|```java\n(.*?)```");

  @Test
  void eachJavaBlockIsPartOfTheFileThatIsLinkedBeforeIt() throws IOException {
    String source = "";
    int blocks = 0;
    Matcher match = LINK_OR_CODE.matcher(withoutIndentation(GUIDE));
    while (match.find()) {
      if (match.group(1) != null) {
        source = withoutIndentation(GUIDE.resolveSibling(match.group(1)));
      } else {
        assertTrue(source.contains(match.group(2)), "not in the example:\n" + match.group(2));
        blocks++;
      }
    }
    assertEquals(5, blocks);
  }

  private static String withoutIndentation(Path file) throws IOException {
    return Files.readAllLines(file).stream().map(String::strip).collect(Collectors.joining("\n"));
  }
}
