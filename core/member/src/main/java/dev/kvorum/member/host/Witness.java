package dev.kvorum.member.host;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.Caller;
import org.jspecify.annotations.Nullable;

/// Hears what each request on the API came to, whoever carried it to us: for an audit log. Any thread; must not block.
public interface Witness {
  /// Hears nothing. Requests are not followed for its sake.
  Witness NONE =
      new Witness() {
        @Override
        public void granted(Asked asked, @Nullable Encoded answer) {}

        @Override
        public void refused(Asked asked, EtcdException why) {}
      };

  /// @param method `package.Service/Method`
  /// @param request as it was parsed
  /// @param caller as whom he was recognized, if he was
  record Asked(String method, Object request, Caller caller) {}

  /// It was done. A stream with many answers is told of before the first.
  ///
  /// @param answer null when there are many, or one in pieces
  void granted(Asked asked, @Nullable Encoded answer);

  void refused(Asked asked, EtcdException why);
}
