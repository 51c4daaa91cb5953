/**
 * An error of a disk that failed, or whose data are damaged. A replica that cannot continue without its disk ends: after a
 * failed sync the content of the disk is unknown (Rebello and others, "Can applications recover from fsync failures?", 2020).
 */
export class DiskError extends Error {
  override readonly name = 'DiskError';
  /** The operating system's name for the error, or `DAMAGED` for content with a wrong checksum. */
  readonly code: 'ENOSPC' | 'EIO' | 'DAMAGED';

  constructor(code: 'ENOSPC' | 'EIO' | 'DAMAGED', message: string) {
    super(`${code}: ${message}`);
    this.code = code;
  }
}
