/** Megabytes of memory that a container may use by default. */
export const DEFAULT_MEMORY_MB = 1_024;

/** Minimum limit in megabytes. The agent and an idle replica need about a hundred. */
export const MIN_MEMORY_MB = 128;
