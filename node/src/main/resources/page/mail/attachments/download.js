import {downloadPath} from '../jmap.js';
import {reach} from '../reach.js';

/** @typedef {import('../file-types.js').Part} Part */

/** Downloads a part; with a limit, only its beginning. */
export async function bytesOf(/** @type {Part} */ part, limit = Infinity) {
  const response = await reach(downloadPath(part), part.size > limit ? {headers: {Range: `bytes=0-${limit - 1}`}} : undefined);
  if (!response.ok) {
    throw new Error(String(response.status));
  }
  return new Uint8Array(await response.arrayBuffer()).slice(0, limit);
}

/**
 * Decodes text in the charset of its part. JMAP reports us-ascii where none is named, which is then usually UTF-8.
 * @param {Uint8Array} bytes
 * @param {Part} part
 */
export function textOf(bytes, {charset}) {
  try {
    return new TextDecoder(!charset || /ascii/i.test(charset) ? 'utf-8' : charset).decode(bytes);
  } catch {
    return new TextDecoder().decode(bytes);
  }
}
