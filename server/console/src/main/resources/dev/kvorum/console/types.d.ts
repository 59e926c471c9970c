/** One character for each byte, as `atob` returns them. Such strings compare in the order of etcd's keys. */
type Bytes = string;

type Children = import('preact').ComponentChildren;

type Tone = 'neutral' | 'accent' | 'good' | 'warning' | 'critical';

/** The parameters of a page's address. */
type Params = Partial<Record<string, Bytes>>;

/** The keys from `start` up to, but without, `end`. A null `end` is no limit. */
type KeyRange = { start: Bytes; end: Bytes | null };

/** A version of a key. `lease` is absent if the key has none. */
type Entry = { value: Bytes; revision: Api.Int64; created: Api.Int64; version: Api.Int64; lease?: Api.Int64 };

/** After a failed refresh, there are both the last data and an error. */
type Query<T> = { data?: T; error?: Error };
