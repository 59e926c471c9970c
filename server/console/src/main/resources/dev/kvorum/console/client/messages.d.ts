/** The gateway's JSON, as far as the console uses it. A field with its default value is absent. */
declare namespace Api {
  /** In decimal. IDs and revisions must not be converted to `number`. */
  type Int64 = string;
  type Base64 = string;
  type Numbers<Name extends string> = Partial<Record<Name, Int64>>;
  type Empty = Record<string, never>;
  type Header = { header: Numbers<'member_id' | 'revision'> };
  type Failure = { code?: number; message?: string };
  type Paging = { limit?: number; start?: Base64 };
  type Interval = { key?: Base64; range_end?: Base64 };
  type Client = { client?: string; user?: string };

  type KeyValue = { key: Base64; value?: Base64; mod_revision: Int64 } & Numbers<
    'create_revision' | 'version' | 'lease'
  >;
  type Compare = Interval & { target: 'MOD' | 'CREATE'; result: 'EQUAL' | 'LESS' } & Numbers<
      'mod_revision' | 'create_revision'
    >;
  type Operation =
    | { request_put: { key: Base64; value: Base64; ignore_lease?: boolean; lease?: Int64 } }
    | { request_delete_range: Interval }
    | { request_range: Interval };
  type Event = { type?: 'DELETE'; kv: KeyValue };
  interface WatchResponse extends Header, Numbers<'watch_id' | 'compact_revision'> {
    created?: boolean;
    canceled?: boolean;
    cancel_reason?: string;
    fragment?: boolean;
    events?: Event[];
  }
  type WatchLine = { result?: WatchResponse; error?: Failure };
  type Permission = Interval & { permType?: string };

  type Access = {
    auth_enabled?: boolean;
    user?: string;
    is_root?: boolean;
    readable?: Interval[];
    writable?: Interval[];
  };
  type Sums = Numbers<'keys' | 'live_bytes' | 'history_bytes'>;
  type Child = { key: Base64; is_prefix?: boolean; sums?: Sums };
  type Usage = { total?: Sums; children?: Child[]; next?: Base64; compact_revision?: Int64 };
  type Search = { prefix: Base64; pattern: Base64 } & Partial<
    Record<'is_regex' | 'ignore_case' | 'in_values' | 'include_deleted', boolean>
  >;
  interface Match {
    key: Base64;
    mod_revision: Int64;
    value_bytes?: Int64;
    excerpt?: Base64;
    match_start?: number;
    match_end?: number;
    is_deleted?: boolean;
  }
  type RevisionTime = Record<'first_revision' | 'last_revision' | 'earliest_millis' | 'latest_millis', Int64>;
  type Times = { times?: RevisionTime[] } & Numbers<'lowest_revision' | 'highest_revision'>;
  interface RevisionChanges extends Numbers<'created' | 'updated' | 'deleted' | 'value_bytes'> {
    revision: Int64;
    time?: RevisionTime;
    keys?: { key: Base64; kind?: 'CREATED' | 'DELETED' }[];
  }
  type Difference = { key: Base64; before?: KeyValue; after?: KeyValue; current?: KeyValue };
  type Version = { revision: Int64; is_deletion?: boolean; value_bytes?: Int64; time?: RevisionTime };
  type Versions = { versions?: Version[]; more?: boolean; compact_revision?: Int64 };

  type Traffic = { name?: Base64; user?: string } & Numbers<
    'reads' | 'writes' | 'errors' | 'received_bytes' | 'sent_bytes' | 'nanos'
  >;
  type Phase = 'queue_nanos' | 'log_nanos' | 'replication_nanos' | 'apply_nanos';
  interface SlowRequest extends Client, Numbers<'member_id' | 'start_millis' | 'nanos' | 'delay_nanos' | Phase> {
    resource?: string;
    method: string;
    key?: Base64;
    error?: string;
  }
  type DelayCounts = Numbers<'delayed' | 'refused' | 'nanos'>;
  interface ClientDelay {
    client?: string;
    resource: string;
    total?: DelayCounts;
    connection?: string;
    of_connection?: DelayCounts;
  }
  interface Top {
    window_millis?: Int64;
    total?: Traffic;
    prefixes?: Traffic[];
    clients?: Traffic[];
    methods?: Traffic[];
    slowest?: SlowRequest[];
    delays?: ClientDelay[];
    missing_member_ids?: Int64[];
  }

  type Watcher = Interval & Client & Numbers<'member_id' | 'lag_revisions' | 'queued_bytes'>;
  type Lease = { id: Int64; keys?: Base64[] } & Numbers<'granted_seconds' | 'remaining_seconds' | 'key_count'>;
  type Contender = Client & { key: Base64; value?: Base64; lease?: Int64; create_revision: Int64 };
  interface Lock extends Numbers<'waiter_count' | 'sharing_count'> {
    name?: Base64;
    is_election?: boolean;
    is_truncated?: boolean;
    holder?: Contender;
    blocker?: Contender;
    waiters?: Contender[];
  }

  type Storage = Numbers<
    'db_bytes' | 'db_bytes_in_use' | 'quota_bytes' | 'growth_bytes_per_hour' | 'seconds_until_quota'
  >;
  interface Member extends Storage, Numbers<'revision' | 'lag_entries' | 'sync_nanos' | 'leader_priority'> {
    id: Int64;
    name?: string;
    client_urls?: string[];
    role?: 'LEADER' | 'LEARNER';
    version?: string;
    release?: string;
    is_reachable?: boolean;
    is_damaged?: boolean;
    has_details?: boolean;
    is_read_replica?: boolean;
  }
  type Finding = {
    code: string;
    severity?: 'CRITICAL';
    member_id?: Int64;
    message: string;
    advice?: string;
    command?: string;
  };
  interface Quota extends Numbers<'bytes' | 'max_bytes' | 'keys' | 'max_keys'> {
    prefix?: Base64;
    counts_history?: boolean;
    is_warn_only?: boolean;
    is_refusing?: boolean;
  }
  interface Link extends Numbers<'round_trip_nanos'> {
    member_id: Int64;
    other_id: Int64;
    state?: 'DOWN' | 'CUT';
  }
  interface Report extends Header {
    links?: Link[];
    why_leader?: string;
    quotas?: Quota[];
    members?: Member[];
    findings?: Finding[];
    unchecked?: string[];
    leader_id?: Int64;
    failures_tolerated?: number;
  }
  type Latency = `${'read' | 'write'}_p${50 | 99}_nanos`;
  type Sample = Numbers<
    'time_millis' | 'interval_millis' | 'reads' | 'writes' | 'db_bytes' | 'db_bytes_in_use' | Latency
  >;
  interface Backups extends Numbers<'lag_nanos' | 'stored_bytes'> {
    url?: string;
    is_encrypted?: boolean;
    spans?: Numbers<'first_revision' | 'last_revision' | 'first_millis' | 'last_millis'>[];
    snapshots?: Numbers<'revision' | 'time_millis' | 'bytes'>[];
    error?: string;
  }

  /** The request and the response of each path. */
  interface Calls {
    'kv/range': [
      Interval & { revision?: Int64; serializable?: boolean; count_only?: boolean; limit?: number },
      { kvs?: KeyValue[]; count?: Int64; more?: boolean },
    ];
    'kv/txn': [
      { compare?: Compare[]; success: Operation[] },
      { succeeded?: boolean; responses?: { response_range?: { kvs?: KeyValue[] } }[] },
    ];
    'kv/deleterange': [Interval, unknown];
    'lease/grant': [{ TTL: number }, { ID: Int64 }];
    'lease/timetolive': [{ ID: Int64 }, Numbers<'TTL' | 'grantedTTL'>];
    'lease/revoke': [{ ID: Int64 }, unknown];
    'auth/authenticate': [{ name: string; password: string }, { token: string }];
    'auth/user/list': [Empty, { users?: string[] }];
    'auth/user/get': [{ name: string }, { roles?: string[] }];
    'auth/user/add': [{ name: string; password: string; options: { no_password: boolean } }, unknown];
    'auth/user/delete': [{ name: string }, unknown];
    'auth/user/changepw': [{ name: string; password: string }, unknown];
    'auth/user/grant': [{ user: string; role: string }, unknown];
    'auth/user/revoke': [{ name: string; role: string }, unknown];
    'auth/role/list': [Empty, { roles?: string[] }];
    'auth/role/get': [{ role: string }, { perm?: Permission[] }];
    'auth/role/add': [{ name: string }, unknown];
    'auth/role/delete': [{ role: string }, unknown];
    'auth/role/grant': [{ name: string; perm: Permission }, unknown];
    'auth/role/revoke': [{ role: string } & Interval, unknown];
    'inspect/access': [Empty, Access];
    'inspect/usage': [Paging & { prefix: Base64; order?: 'BYTES' | 'KEYS'; include_deleted?: boolean }, Usage];
    'inspect/search': [Paging & Search, { matches?: Match[]; next?: Base64 } & Numbers<'searched_keys' | 'total_keys'>];
    'inspect/versions': [{ key: Base64; before_revision?: Int64; limit: number }, Versions];
    'inspect/changes': [
      { prefix: Base64; limit: number } & Numbers<'before_revision' | 'after_revision'>,
      { revisions?: RevisionChanges[]; more?: boolean; compact_revision?: Int64 },
    ];
    'inspect/differences': [
      Paging & { prefix: Base64; from_revision: Int64; to_revision?: Int64; with_current?: boolean },
      { differences?: Difference[]; next?: Base64 },
    ];
    'inspect/times': [{ revisions?: Int64[]; time_millis?: Int64 }, Times];
    'inspect/top': [{ seconds: number; member_id?: Int64; order: string }, Top];
    'inspect/watchers': [
      { member_id?: Int64; prefix: Base64 },
      { watchers?: Watcher[]; missing_member_ids?: Int64[] } & Numbers<'total' | 'lagging'>,
    ];
    'inspect/leases': [Paging & { id?: Int64 }, { leases?: Lease[]; next?: Base64; total?: Int64 }];
    'inspect/locks': [Paging & { prefix: Base64 }, { locks?: Lock[]; next?: Base64 }];
    'inspect/report': [Empty, Report];
    'inspect/timeline': [{ member_id?: Int64 }, { samples?: Sample[] }];
    'inspect/backups': [Empty, Backups];
  }
}
