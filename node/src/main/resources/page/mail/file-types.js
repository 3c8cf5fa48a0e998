// What a message part is, and what to call it.
import {clean} from './addresses.js';

/** @typedef {{blobId: string, type: string, size: number, name?: string | null, cid?: string | null, charset?: string | null, partId?: string}} Part */

/** @type {Map<string, string>} the first extension of a type is its usual one */
const TYPES = new Map(Object.entries({
  jpg: 'image/jpeg', jpeg: 'image/jpeg', png: 'image/png', gif: 'image/gif', webp: 'image/webp', avif: 'image/avif', bmp: 'image/bmp', svg: 'image/svg+xml',
  heic: 'image/heic', tiff: 'image/tiff', pdf: 'application/pdf', eml: 'message/rfc822', ics: 'text/calendar', vcf: 'text/vcard',
  txt: 'text/plain', log: 'text/plain', csv: 'text/csv', html: 'text/html', json: 'application/json', xml: 'application/xml', rtf: 'application/rtf',
  zip: 'application/zip', gz: 'application/gzip', mp3: 'audio/mpeg', m4a: 'audio/mp4', wav: 'audio/wav', mp4: 'video/mp4', mov: 'video/quicktime',
  doc: 'application/msword', docx: 'application/vnd.openxmlformats-officedocument.wordprocessingml.document',
  xls: 'application/vnd.ms-excel', xlsx: 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet',
  pptx: 'application/vnd.openxmlformats-officedocument.presentationml.presentation', odt: 'application/vnd.oasis.opendocument.text',
  asc: 'application/pgp-signature', p7s: 'application/pkcs7-signature', dat: 'application/ms-tnef',
}));

const SYNONYMS = new Map(Object.entries({
  'image/jpg': 'image/jpeg', 'image/pjpeg': 'image/jpeg', 'image/x-png': 'image/png', 'application/x-pdf': 'application/pdf', 'application/ics': 'text/calendar',
  'text/x-vcard': 'text/vcard', 'message/global': 'message/rfc822', 'message/delivery-status': 'text/plain', 'text/rfc822-headers': 'text/plain',
}));

/** The media type of a part; by its extension, if the sender only called it binary data. */
export function typeOf(/** @type {Part} */ {type, name}) {
  const declared = type.toLowerCase();
  const isGeneric = /^(?:application|binary)\/(?:octet-stream|(?:x-|force-)?download)$/.test(declared);
  return (isGeneric ? TYPES.get(/\.(\w+)$/.exec(name ?? '')?.[1].toLowerCase() ?? '') : SYNONYMS.get(declared)) ?? declared;
}

/**
 * The name to show and to save a part under.
 * @param {Part} part
 * @param {string} unnamed the stem for a part without a name, in the user's language
 */
export function fileNameOf(part, unnamed) {
  const extension = [...TYPES].find(([, type]) => type === typeOf(part))?.[0] ?? (part.type.startsWith('text/') ? 'txt' : 'bin');
  return clean(part.name) || `${unnamed}${part.partId ? `-${part.partId.replaceAll('.', '-')}` : ''}.${extension}`;
}

/** Whether it is an image that browsers show and that cannot contain script. */
export const isPhoto = (/** @type {Part} */ part) => /^image\/(?:png|jpeg|gif|webp|avif|bmp)$/.test(typeOf(part));

/**
 * How a part opens in place; undefined if it can only be downloaded, as HTML always is.
 * @param {Part} part
 * @returns {'image' | 'pdf' | 'message' | 'text' | undefined}
 */
export function previewOf(part) {
  const type = typeOf(part);
  if (isPhoto(part) || type === 'image/svg+xml') {
    return 'image';
  }
  return /** @type {const} */ ({'application/pdf': 'pdf', 'message/rfc822': 'message', 'text/plain': 'text', 'text/csv': 'text'})[type];
}
