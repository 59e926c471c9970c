package dev.kvorum.member.quota;

import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The accounts in the order of their prefixes. Immutable.
final class AccountTable {
  static final AccountTable EMPTY = new AccountTable(List.of());

  private final List<Account> accounts;
  private final Bytes[] prefixes;

  /// For each account, itself and the accounts of the shorter prefixes that contain it, the longest first.
  private final List<List<Account>> chains = new ArrayList<>();

  private AccountTable(List<Account> sorted) {
    this.accounts = sorted;
    this.prefixes = sorted.stream().map(account -> account.quota().prefix()).toArray(Bytes[]::new);
    for (int i = 0; i < prefixes.length; i++) {
      List<Account> chain = new ArrayList<>(containing(prefixes[i], i - 1));
      chain.addFirst(sorted.get(i));
      chains.add(chain);
    }
  }

  /// A table for `quotas`, whose prefixes differ. It keeps each account whose quota changes only in its limits.
  AccountTable with(List<PrefixQuota> quotas) {
    List<Account> next = new ArrayList<>();
    for (PrefixQuota quota : quotas.stream().sorted(Comparator.comparing(PrefixQuota::prefix)).toList()) {
      int at = Arrays.binarySearch(prefixes, quota.prefix());
      if (at >= 0 && accounts.get(at).quota().countsHistory() == quota.countsHistory()) {
        accounts.get(at).setLimits(quota);
        next.add(accounts.get(at));
      } else {
        next.add(new Account(quota));
      }
    }
    return new AccountTable(List.copyOf(next));
  }

  List<Account> all() {
    return accounts;
  }

  /// The accounts whose prefix `key` has, the longest prefix first.
  List<Account> of(Bytes key) {
    int at = Arrays.binarySearch(prefixes, key);
    return containing(key, at >= 0 ? at : -at - 2);
  }

  /// Each prefix of `key` is also a prefix of the last entry that is not above `key`, so it is in that entry's chain.
  private List<Account> containing(Bytes key, int last) {
    List<Account> chain = last < 0 ? List.of() : chains.get(last);
    for (int i = 0; i < chain.size(); i++) {
      if (key.startsWith(chain.get(i).quota().prefix())) {
        return i == 0 ? chain : chain.subList(i, chain.size());
      }
    }
    return List.of();
  }
}
