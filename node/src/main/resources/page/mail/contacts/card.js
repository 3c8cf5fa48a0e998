// JSContact cards (RFC 9553): what the page shows of one, and the patch for an edit.
import {clean} from '../addresses.js';

/** @typedef {Record<string, any>} Card */
/** @typedef {Record<string, any>} Entry one email address, phone number or the like */

export const NAME_KINDS = ['title', 'given', 'given2', 'surname', 'surname2', 'generation', 'credential'];
export const STREET_KINDS = ['name', 'number', 'block', 'subdistrict', 'district', 'landmark', 'direction'];

/** The entries of a map, preferred ones first. @returns {Entry[]} */
export const entriesOf = (/** @type {Record<string, Entry> | undefined} */ map) =>
  Object.values(map ?? {}).filter(Boolean).sort((a, b) => (a.pref ?? 101) - (b.pref ?? 101));

/** @returns {Entry[]} */
const componentsOf = (/** @type {Entry | undefined} */ object) => (Array.isArray(object?.components) ? object.components : []);

export const partOf = (/** @type {Entry | undefined} */ object, /** @type {string[]} */ ...kinds) =>
  componentsOf(object).filter((each) => kinds.includes(each?.kind)).map((each) => each.value).join(' ');

/** Replaces the components of these kinds with one of the first kind. */
export function setPart(/** @type {Entry} */ object, /** @type {string[]} */ kinds, /** @type {string} */ value) {
  const at = componentsOf(object).findIndex((each) => kinds.includes(each.kind));
  object.components = componentsOf(object).filter((each) => !kinds.includes(each.kind));
  if (value) {
    object.components.splice(at < 0 ? Infinity : at, 0, {kind: kinds[0], value});
  }
}

export const joinedName = (/** @type {Entry | undefined} */ name) => NAME_KINDS.map((kind) => partOf(name, kind).trim()).filter(Boolean).join(' ');

export const emailOf = (/** @type {Card} */ card) => String(entriesOf(card.emails)[0]?.address ?? '');

export const displayName = (/** @type {Card} */ card) => clean(String(card.name?.full || joinedName(card.name) || entriesOf(card.nicknames)[0]?.name
  || entriesOf(card.organizations)[0]?.name || emailOf(card) || entriesOf(card.phones)[0]?.number || ''));

/** Whether it is exactly one address, as a message can be sent to. */
export const isEmailAddress = (/** @type {string} */ text) => /^(?:"[^"\\<>]+"|[^\s@,;:<>"()]+)@[^\s@,;<>"().]+(?:\.[^\s@,;<>"().]+)*$/.test(clean(text));

/** Only well-formed addresses, since a shared card must not add a second recipient. */
export const recipientsOf = (/** @type {Card} */ card) => entriesOf(card.emails)
  .map(({address}) => ({name: displayName(card), email: clean(String(address))})).filter(({email}) => isEmailAddress(email));

/** A label that would not be read back as it is goes into quotes, as in CSV. */
export const writeLabels = (/** @type {string[]} */ labels) => labels.map((each) => (/[,،"]|^\s|\s$/.test(each) ? `"${each.replaceAll('"', '""')}"` : each)).join(', ');

export const readLabels = (/** @type {string} */ text) =>
  [...text.matchAll(/\s*"((?:[^"]|"")*)"\s*(?=[,،]|$)|[^,،]+/g)].map(([plain, quoted]) => quoted?.replaceAll('""', '"') ?? plain.trim()).filter(Boolean);

/** Remote photos are not loaded: their servers would learn who looks at them. */
export const photoOf = (/** @type {Card} */ card) => entriesOf(card.media).find((each) => each.kind === 'photo' && each.blobId);

export const addressLines = (/** @type {Entry} */ address) => [
  partOf(address, ...STREET_KINDS), partOf(address, 'apartment', 'room', 'floor', 'building'), partOf(address, 'postOfficeBox'),
  ['postcode', 'locality', 'region'].map((kind) => partOf(address, kind)).join(' ').trim(), partOf(address, 'country'),
].filter(Boolean).join('\n') || address.full;

/** Clients write a group's members with and without this prefix. */
export const withoutUrn = (/** @type {string} */ uid) => uid.replace(/^urn:uuid:/, '');

export const pointerStep = (/** @type {string} */ key) => key.replaceAll('~', '~0').replaceAll('/', '~1');

/**
 * A patch (RFC 8620 5.3) of only what differs, so that it keeps what other clients change meanwhile.
 * @returns {Record<string, unknown>}
 */
export function patchBetween(/** @type {Entry} */ before, /** @type {Entry} */ after, prefix = '') {
  const isMap = (/** @type {unknown} */ value) => value instanceof Object && !Array.isArray(value);
  return Object.assign({}, ...Object.keys({...before, ...after}).map((key) => {
    const [old, path] = [before[key] ?? (prefix ? undefined : {}), prefix + pointerStep(key)];
    if (isMap(old) && isMap(after[key])) {
      return patchBetween(old, after[key], `${path}/`);
    }
    return JSON.stringify(before[key]) === JSON.stringify(after[key]) ? {} : {[path]: after[key] ?? null};
  }));
}

/** The vCard properties of dates, and their kinds in JSContact. @type {Record<string, string>} */
const OCCASIONS = {'bday': 'birth', 'deathdate': 'death', 'anniversary': 'wedding', 'x-anniversary': 'wedding', 'x-ms-anniversary': 'wedding', 'x-evolution-anniversary': 'wedding'};

/**
 * The dates that JSContact cannot express, such as "circa 1800", and the wedding day in Android's exports.
 * @returns {{kind: string, text: string, property: unknown}[]}
 */
export const textDatesOf = (/** @type {Card} */ card) => (card.vCardProps ?? []).flatMap((/** @type {any[]} */ property) => {
  const [name, , , value] = property;
  const android = name === 'x-android-custom' && /^vnd\.android\.cursor\.item\/contact_event;([^;]+);1(;|$)/.exec(value);
  return android ? {kind: 'wedding', text: android[1], property} : Object.hasOwn(OCCASIONS, name) && value ? {kind: OCCASIONS[name], text: value, property} : [];
});
