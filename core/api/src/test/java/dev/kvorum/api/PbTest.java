package dev.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.kvorum.api.authpb.AuthProto;
import dev.kvorum.api.clusterpb.ClusterProto;
import dev.kvorum.api.etcdserverpb.EtcdserverProto;
import dev.kvorum.api.etcdserverpb.RaftInternalProto;
import dev.kvorum.api.etcdserverpb.RpcProto;
import dev.kvorum.api.inspectpb.ActivityProto;
import dev.kvorum.api.inspectpb.DiagnosisProto;
import dev.kvorum.api.inspectpb.KeyspaceProto;
import dev.kvorum.api.mvccpb.KvProto;
import dev.kvorum.api.raftpb.RaftProto;
import dev.kvorum.api.walpb.RecordProto;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PbTest {
  private final Map<String, Integer> ofProtoc = new TreeMap<>();
  private final Map<String, Integer> ofPb = new TreeMap<>();

  @Test
  void everyConstantHasTheNumberThatProtocReads() throws IllegalAccessException {
    for (FileDescriptor file : List.of(
        AuthProto.getDescriptor(), EtcdserverProto.getDescriptor(), RaftInternalProto.getDescriptor(),
        RpcProto.getDescriptor(), ActivityProto.getDescriptor(), DiagnosisProto.getDescriptor(),
        KeyspaceProto.getDescriptor(), KvProto.getDescriptor(), RaftProto.getDescriptor(),
        ClusterProto.getDescriptor())) {
      addTypes("", file.getMessageTypes(), file.getEnumTypes());
    }
    addTypes("Wal", RecordProto.getDescriptor().getMessageTypes(), List.of());
    addConstants("", Pb.class);

    assertThat(ofPb).isEqualTo(ofProtoc);
  }

  private void addTypes(String prefix, List<Descriptor> messages, List<EnumDescriptor> enums) {
    for (Descriptor message : messages) {
      String path = prefix + message.getName() + ".";
      message.getFields().forEach(field -> ofProtoc.put(plain(path + field.getName()), field.getNumber()));
      addTypes(path, message.getNestedTypes(), message.getEnumTypes());
    }
    for (EnumDescriptor type : enums) {
      String path = prefix + type.getName() + ".";
      type.getValues().forEach(value -> ofProtoc.put(plain(path + value.getName()), value.getNumber()));
    }
  }

  private void addConstants(String prefix, Class<?> type) throws IllegalAccessException {
    for (Field constant : type.getFields()) {
      ofPb.put(plain(prefix + constant.getName()), constant.getInt(null));
    }
    for (Class<?> nested : type.getClasses()) {
      addConstants(prefix + nested.getSimpleName() + ".", nested);
    }
  }

  private static String plain(String name) {
    return name.replace("_", "").toLowerCase(Locale.ROOT);
  }
}
