/** Compresses plain data that is seldom read. As objects, trace records take about twenty times the memory. */
import { deserialize, serialize } from 'node:v8';
import { deflateSync, inflateSync } from 'node:zlib';

export const packedBytes = (data: unknown): Buffer => deflateSync(serialize(data), { level: 1 });

export const unpackedData = <Data>(bytes: Buffer): Data => deserialize(inflateSync(bytes)) as Data;

/** Returns a function that makes a new copy of the data. */
export function packInMemory<Data>(data: Data): () => Data {
  const bytes = packedBytes(data);
  return () => unpackedData(bytes);
}
