import { accessSync, constants, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { cachedDataVersionTag, setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/** Length of a checksum in bytes. */
const CHECKSUM = 4;

/**
 * Compiles a script, or takes V8's bytecode from a cache beside it, as Python does. Each version of V8 with its options has a
 * cache of its own. Without one, as in a folder that cannot be written, the script only starts later.
 * @param file a script in ASCII whose name changes with its content, because V8 compares only the length
 * @param keeps true to write the cache if there is no intact one; that changes an option of V8 for a moment, in all threads
 */
export function cachedScript(file: string, keeps: boolean): Script {
  const source = readFileSync(file, 'latin1');
  const cache = `${file}.${cachedDataVersionTag()}.cache`;
  const cachedData = attempt(() => intact(readFileSync(cache), file));
  if (cachedData) return new Script(source, { filename: file, cachedData });
  if (!keeps || !isWritable(dirname(file))) return new Script(source, { filename: file });

  // Otherwise V8 compiles a function only when it is first called, and the cache would have none.
  setFlagsFromString('--no-lazy');
  const script = new Script(source, { filename: file });
  setFlagsFromString('--lazy');
  // Other commands may start at the same time, and must not read half of it.
  const unfinished = `${file}.${process.pid}.unfinished.cache`;
  attempt(() => {
    const bytecode = script.createCachedData();
    writeFileSync(unfinished, Buffer.concat([bytecode, checksumOf(bytecode, file)]));
    renameSync(unfinished, cache);
  });
  attempt(() => rmSync(unfinished));
  return script;
}

/** Returns the checksum that ends a cache. It includes the path of the script, which the bytecode has for stack traces. */
function checksumOf(bytecode: Buffer, file: string): Buffer {
  const bytes = Buffer.alloc(CHECKSUM);
  bytes.writeUInt32LE(crc32(bytecode, crc32(file)));
  return bytes;
}

/** Returns the bytecode in a cache; undefined if its checksum is wrong. V8 would not notice, and crash. */
function intact(cache: Buffer, file: string): Buffer | undefined {
  const bytecode = cache.subarray(0, -CHECKSUM);
  return checksumOf(bytecode, file).equals(cache.subarray(-CHECKSUM)) ? bytecode : undefined;
}

/** Returns the result of an action on files; undefined if it fails. */
function attempt<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

/** Returns whether this process may make files in a folder. */
function isWritable(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
