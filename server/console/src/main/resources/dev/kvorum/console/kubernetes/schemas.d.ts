/** The build writes this module with `src/build/KubernetesSchemas.java`. */
declare module 'kubernetes-schemas' {
  /** The type is `bool`, `bytes`, `int32`, `int64`, `string`, or the name of a message. For a map, it is the values'. */
  export type Field = [name: string, type: string, shape?: 'list' | 'map'];

  /** The fields by number, of each message by a name such as `core.v1.Pod`. */
  const schemas: Record<string, Record<number, Field | undefined> | undefined>;
  export default schemas;
}
