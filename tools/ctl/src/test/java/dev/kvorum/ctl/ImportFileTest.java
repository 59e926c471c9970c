package dev.kvorum.ctl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files of other programs. `MQ==` is 1, `Mg==` is 2, `YQ==` is a, and `Yg==` is b.
class ImportFileTest {
  @TempDir private Path directory;

  /// The warnings and then the entries, or else the error.
  private String read(byte[] file) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Output out = new Output(bytes);
    try (ImportEntries entries = new ImportEntries(directory)) {
      new ImportFile(new ByteArrayInputStream(file), "", 1_000, entries).read(false, out);
      entries.forEach(entry -> out.text(entry.key().text() + "=" + entry.value().text() + ";"));
    } catch (ToolException e) {
      assertThat(e.status()).isEqualTo(ExitStatus.INVALID_INPUT);
      return e.text().replace('"', '\'');
    }
    out.flush();
    return bytes.toString(UTF_8).replace('"', '\'');
  }

  private String read(String file) throws IOException {
    return read(file.replace('\'', '"').getBytes(UTF_8));
  }

  @Test
  void whatConsulTakesIsRead() throws IOException {
    assertThat(read("[{'LockIndex':0,'Key':'a','Flags':0,'Value':'MQ==','CreateIndex':7,'ModifyIndex':9}]"))
        .isEqualTo("a=1;");
    assertThat(read("[{'KEY':'a','flags':null,'vAlUe':'MQ==','namespace':null,'partition':null}]")).isEqualTo("a=1;");
    assertThat(read("[{'key':'a/'},{'key':'b','session':''},{'value':null,'key':'c','namespace':'default'}]"))
        .isEqualTo("a/=;b=;c=;");
    assertThat(read("[{'key':'a','value':'MT\\r\\nIzNA=\\n=\\n'}]")).isEqualTo("a=1234;");
    assertThat(read("[]") + read("null")).isEmpty();
  }

  @Test
  void whatIsDroppedIsNamed() throws IOException {
    assertThat(read("[{'key':'a','value':'MQ==','note':{'key':[-1.5e+3,true,null,'}']}},\n{'key':'b/','tag':1}]"))
        .isEqualTo("Warning: ignoring unknown members of 2 keys; line 1 has the unknown member 'note'\na=1;b/=;");
    assertThat(read("[{'key':'a','value':'MQ=='},\n{'key':'b'},\n{'key':'a','value':'Mg=='}]"))
        .isEqualTo("Warning: ignoring the earlier values of 1 key; 'a' is on lines 1 and 3\nb=;a=2;");
    assertThat(read("[{'Key':'a','Session':'5c3b'}]")).startsWith("Warning: ignoring Consul's locks on 1 key");
  }

  @Test
  void aMistakeThatWouldLoseDataIsRefused() throws IOException {
    assertThat(read("[{'name':'a','value':'MQ=='}]")).endsWith("has no 'key', but the unknown member 'name'");
    assertThat(read("[{'key':'a','vaule':'MQ=='}]")).endsWith("has no 'value', but the unknown member 'vaule'");
    assertThat(read("[{}]")).isEqualTo("line 1: the entry has no 'key'");
    assertThat(read("[{'key':null,'value':'MQ=='}]")).endsWith("the key is empty");
    assertThat(read("[{'key':'a','value':'MQ==','Key':'b'}]")).endsWith("the member 'Key' is repeated");
    assertThat(read("[{'key':'a','value':1}]")).contains("expected a string");
    assertThat(read("[{'key':'a','value':'M Q='}]")).endsWith("invalid base64");
    assertThat(read("[null]")).contains("expected {");
    assertThat(read("['a','b']")).contains("expected {");
    assertThat(read("[{'key':'a','value':'','note':yes}]")).endsWith("expected a JSON value");
    assertThat(read("[{'note':" + "[".repeat(100_000))).endsWith("nested too deeply");
  }

  @Test
  void anotherEncodingGivesTheSameKeyOrAnError() throws IOException {
    String file = "[{\"key\":\"größe\"}]";
    assertThat(read(file.getBytes(UTF_16))).isEqualTo("größe=;");
    assertThat(read(file.getBytes(ISO_8859_1))).endsWith("the file is not UTF-8");
    assertThat(read(file.getBytes(UTF_16LE))).contains("neither UTF-8 nor UTF-16 with");
    assertThat(read(file.getBytes(UTF_16BE))).contains("neither UTF-8 nor UTF-16 with");
    assertThat(read(("\uFEFF" + file).getBytes(UTF_32LE))).contains("neither UTF-8 nor UTF-16 with");
    assertThat(read("[{'key':'\\udc00'}]")).endsWith("half of a surrogate pair");
    byte[] halfPair = file.getBytes(UTF_16);
    halfPair[2 + 2 * file.indexOf('ö')] = (byte) 0xd8;
    assertThat(read(halfPair)).contains("a character is damaged");
  }

  @Test
  void theResponsesOfEtcdAreRead() throws IOException {
    String pairs = "'kvs':[{'key':'YQ==','mod_revision':7,'version':2,'value':'MQ=='},{'key':'Yg==','version':1}]";
    assertThat(read("{'header':{'cluster_id':14841639068965178418}," + pairs + ",'count':2}")).isEqualTo("a=1;b=;");
    assertThat(read("{" + pairs + "}")).isEqualTo("a=1;b=;");
    assertThat(read("{'header':{'revision':'7'},'kvs':[{'key':'YQ==','lease':'0','value':'MQ=='}],'count':'1'}"))
        .isEqualTo("a=1;");
    assertThat(read("{'kvs':[{'key':'YQ==','lease':-5,'value':'MQ=='}]}")).contains("leaving out 1 key");
    assertThat(read("{'header':{},'kvs':null,'more':false,'count':0}")).isEmpty();
  }

  @Test
  void otherOutputOfEtcdIsRefused() throws IOException {
    assertThat(read("{'header':{},'kvs':[{'key':'YQ==','version':1}],'count':1}")).contains("--keys-only");
    assertThat(read("{'header':{},'count':'3'}")).contains("--count-only");
    assertThat(read("[{'key':'YQ==','mod_revision':7,'value':'MQ=='}]")).contains("import the whole output");
    assertThat(read("{'header':{},'deleted':1}")).contains("unexpected member 'deleted'");
    assertThat(read("{'header':{},'kv':[]}")).contains("unexpected member 'kv'");
    assertThat(read("{'keys':{},'kvs':[]}")).contains("unexpected member 'kvs'");
    assertThat(read("{'kvs':[{'key':'/app/host','value':'MQ=='}]}")).endsWith("invalid base64");
    assertThat(read("{'kvs':[{'key':'YQ==','value':''},{'key':'YQ==','value':''}]}")).endsWith("is also on line 1");
  }
}
