package dev.kvorum.testing;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/// Runs a [SeededTest] once for each of its seeds.
final class Seeds implements TestTemplateInvocationContextProvider {
  private static final long FIXED = 1;

  /// Fresh seeds fit into an `int`, which Jazzer and `bin/trial` require.
  private static final int FRESH_BOUND = 1_000_000_000;

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
    long[] regressions = context.getRequiredTestMethod().getAnnotation(SeededTest.class).regressions();
    return choose(System.getProperty("kvorum.seed"), Tier.current(), regressions).mapToObj(Run::new);
  }

  static LongStream choose(@Nullable String given, Tier tier, long... regressions) {
    if (given != null) {
      return LongStream.of(Long.parseLong(given));
    }
    long first = tier == Tier.LONG ? new SplittableRandom().nextInt(FRESH_BOUND) : FIXED;
    return LongStream.concat(LongStream.of(first), LongStream.of(regressions));
  }

  private record Run(long seed) implements TestTemplateInvocationContext, ParameterResolver, BeforeEachCallback {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      System.out.println(context.getRequiredTestMethod().getName() + ": -Dkvorum.seed=" + seed);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == long.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      return seed;
    }
  }
}
