package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityFileTest {
  private static final String ISSUER = "issuer: i, audience: a";

  @TempDir Path directory;

  private IdentityFile read(String text) throws Exception {
    return IdentityFile.read(Files.writeString(directory.resolve("identities.yaml"), text).toString());
  }

  @Test
  void aFileFromWindowsIsReadAndItsPathsBeginBesideIt() throws Exception {
    IdentityFile file =
        read(
            """
            \uFEFFissuers:
              - issuer: https://issuer.example
                audience: etcd
                keys-file: keys.json
                subjects:
                  - {name: 0123, user: "1"}
            certificates:
              - {prefix: "spiffe://example.org/", user: any}
              - {prefix: "spiffe://example.org/ns/shop/", user: shop}
            """.replace("\n", "\r\n"));

    assertThat(file.issuers().getFirst().keys()).isEqualTo(new IdentityFile.KeysFile(directory.resolve("keys.json")));
    assertThat(file.issuers().getFirst().subjects().byName()).isEqualTo(Map.of("0123", "1"));
    assertThat(file.certificates().userByPrefix("spiffe://example.org/ns/shop/sa/a")).isEqualTo("shop");
    assertThat(file.certificates().userByPrefix("spiffe://example.org/ns/shop-test/sa/a")).isEqualTo("any");
    assertThat(file.certificates().userByPrefix("spiffe://example.org.test/a")).isNull();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '>', quoteCharacter = '`', textBlock = """
      `` > the file is empty
      issuer: [] > did you mean issuers?
      certificates: [{name: a, user: b, user: c}] > "user" is given twice
      certificates: [{prefix: a/, user: root}] > a prefix cannot map to root
      certificates: [{prefix: "spiffe://example.org/*", user: b}] > ends inside a word
      certificates: [{prefix: "", user: b}] > prefix needs one value
      certificates: [{name: a, prefix: a/, user: b}] > either name or prefix
      certificates: [{name: a}] > user is missing
      certificates: [{name: a, user: b}, {name: a, user: c}] > "a" is mapped twice
      issuers: [{issuer: i, keys-file: k}] > audience is missing
      issuers: [{ISSUER}] > either keys-url or keys-file
      issuers: [{ISSUER, keys-file: k, keys-ca-file: c}] > need keys-url
      issuers: [{ISSUER, keys-url: "http://issuer.example/keys"}] > http is for localhost only
      issuers: [{ISSUER, keys-url: "https://a:b@issuer.example/keys"}] > without a login
      issuers: [{ISSUER, keys-file: k}, {ISSUER, keys-file: l}] > "i" is given twice
      """)
  void aMistakeIsNamedWithItsFileAndLine(String text, String message) {
    assertThatThrownBy(() -> read(text.replace("ISSUER", ISSUER)))
        .hasMessageContainingAll("identity file " + directory, "line 1: ", message);
  }
}
