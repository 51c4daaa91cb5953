import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { PortError } from '../../reports/serve/server.js';
import { UnknownNameError } from '../base/collections.js';
import { shortPath } from '../base/files.js';
import { UnfitOperationError } from '../check/object/object-history.js';
import { AmbiguousHistoryError } from '../check/pipeline/ambiguities.js';
import { DockerError } from '../cluster/docker/docker-error.js';
import { ExistingClusterError } from '../cluster/existing/existing-error.js';
import { NodeStartError } from '../cluster/maelstrom/node-start-error.js';
import { MachineFailedError } from '../cluster/processes/machine-failed-error.js';
import { ReplicaStartError } from '../cluster/processes/replica-process.js';
import { isMachineError } from '../cluster/replica/machine-error.js';
import { ImportError } from '../history/formats/import-history.js';
import { HistoryError } from '../history/pair.js';
import { PlanError } from '../plan/parse-plan.js';
import { OutsideError } from '../run/folder-inside.js';
import { ModuleError } from '../run/load-catalog.js';
import { packageFolder } from '../run/package-folder.js';
import { NoRunError } from '../run/run-folder.js';
import { SettingsError } from '../run/settings-error.js';
import { UntrustedError } from '../run/trust.js';
import { CampaignFolderError } from '../search/campaign/campaign-folder.js';
import { RegressionError } from '../search/campaign/regression.js';
import { ExitCode } from './exit-code.js';
import { InterruptedError } from './interrupt.js';
import { thrownByModule } from './thrown-by-module.js';

/** Returns whether an error is a mistake of the caller, which needs no stack trace. */
function isMistake(error: Error): boolean {
  const mistakes = [
    AmbiguousHistoryError,
    CampaignFolderError,
    HistoryError,
    ImportError,
    ModuleError,
    NodeStartError,
    NoRunError,
    OutsideError,
    PlanError,
    PortError,
    RegressionError,
    ReplicaStartError,
    SettingsError,
    UnfitOperationError,
    UnknownNameError,
    UntrustedError,
  ];
  // A project's module may have another copy of splitbrain.
  const theirs = [
    'CheckerError',
    'ClientError',
    'FaultError',
    'ReplicaError',
    'ServerError',
    'TargetError',
    'WorkloadError',
  ];
  if (theirs.includes(error.name)) return true;
  if (mistakes.some((kind) => error instanceof kind)) return true;
  return ['ENOENT', 'EISDIR', 'EACCES', 'ENOTDIR', 'EPERM', 'EROFS', 'ELOOP', 'ENAMETOOLONG'].includes(
    (error as NodeJS.ErrnoException).code ?? '',
  );
}

const remedies: Readonly<Record<string, string>> = {
  ENOSPC: 'The disk is full: free some space, or name a folder on another disk (--store, --out).',
  EDQUOT:
    'Your share of the disk is used up: free some space, or name a folder on another disk (--store, --out).',
  EMFILE: 'Too many files are open: allow more (ulimit -n), or use fewer --workers.',
  ENFILE: 'Too many files are open on this machine: end other programs, or use fewer --workers.',
  ENOMEM: 'This machine has no memory left: end other programs, or use fewer --workers.',
};

/** Describes an error of the machine, such as a full disk, with a remedy. */
function machineTrouble({ code = '', message }: NodeJS.ErrnoException): string {
  return `${remedies[code] ?? 'The disk does not work.'} This says nothing about the system under test. (${message})`;
}

/** Returns whether a file could not be opened because it does not exist. A program that is missing is told otherwise. */
const isMissingFile = (error: NodeJS.ErrnoException): error is Error & { readonly path: string } =>
  error.code === 'ENOENT' && error.path !== undefined && !error.syscall?.startsWith('spawn');

/** Says that there is no such file or folder, and where it is if it belongs to this package, like the samples in its documentation. */
function missingFile(path: string): string {
  const own = join(packageFolder, path);
  const sample =
    !isAbsolute(path) && existsSync(own) ? ` The sample that comes with splitbrain: ${shortPath(own)}` : '';
  const missing = existsSync(dirname(path)) ? `file ${path}` : `folder ${dirname(path)}`;
  return `There is no ${missing}.${sample}`;
}

/** Returns the text to print for an error that ended the command, and the exit code. */
export function describeError(thrown: unknown): { text: string; exitCode: number } {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  if (error instanceof InterruptedError) return { text: error.message, exitCode: error.exitCode };
  if (isMissingFile(error)) return { text: missingFile(error.path), exitCode: ExitCode.badArguments };
  if (isMistake(error)) return { text: error.message, exitCode: ExitCode.badArguments };
  if (isMachineError(error)) return { text: machineTrouble(error), exitCode: ExitCode.crash };
  const surroundings = [DockerError, ExistingClusterError, MachineFailedError];
  if (surroundings.some((kind) => error instanceof kind)) {
    return { text: error.message, exitCode: ExitCode.crash };
  }
  const theirs = thrownByModule(error);
  if (theirs !== undefined) return { text: theirs, exitCode: ExitCode.badArguments };
  return { text: error.stack ?? error.message, exitCode: ExitCode.crash };
}
