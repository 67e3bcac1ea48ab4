export interface KvFlags {
  readonly directory: string;
  readonly address?: string;
  readonly ca?: string;
  readonly tokenFile?: string;
  readonly cf: string;
  /** The maximum number of entries of a scan. Default: all. */
  readonly limit?: number;
  readonly prefix?: string;
  /** The number of lines that an import skips. */
  readonly skip: number;
  /** The timeout, in seconds. The default depends on the operation. */
  readonly timeout?: number;
  /** Keys and values are hexadecimal, in the input and in the output. */
  readonly hex?: boolean;
}
