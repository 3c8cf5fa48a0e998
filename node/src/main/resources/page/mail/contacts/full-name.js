// Keeps a card's full name (RFC 9553 2.2.1.1) in step with the fields that it was made from.
import {NAME_KINDS, joinedName, partOf} from './card.js';

/** @typedef {import('./card.js').Card} Card */

/** What names a card that has no personal name: maps, and the member of their entries. */
const SUBSTITUTES = [['nicknames', 'name'], ['organizations', 'name'], ['emails', 'address'], ['phones', 'number']];

/** Scripts without case, such as Chinese, may put no space between the parts of a name. */
const CASED = '[\\p{Lu}\\p{Ll}]';

/** @returns {string[]} */
const wordsOf = (/** @type {string} */ text) => text.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];

/**
 * The full name after an edit of other fields. It keeps its form, such as "Smith, John"; one that the user made up stays.
 * @param {Card} before
 * @param {Card} after
 * @returns {string | undefined}
 */
export function fullNameAfter(before, after) {
  const {full} = before.name ?? {};
  const [old, joined] = [joinedName(before.name), joinedName(after.name)];
  if (!full || full === old) {
    return old === joined ? full : joined || undefined;
  }
  for (const [map, member] of SUBSTITUTES) {
    const id = Object.keys(before[map] ?? {}).find((each) => before[map][each][member] === full);
    if (id) {
      return (!old && after.kind !== 'org' && joined) || after[map]?.[id]?.[member];
    }
  }
  if (!old) {
    return joined || full;
  }
  const parts = NAME_KINDS.map((kind) => ({from: partOf(before.name, kind).trim(), to: partOf(after.name, kind).trim()}));
  const renamed = replaceParts(full, parts.filter(({from}) => from));
  const lacksNewPart = parts.some(({from, to}) => !from && wordsOf(to).some((word) => !wordsOf(renamed).includes(word)));
  return (lacksNewPart && wordsOf(renamed).every((word) => wordsOf(joined).includes(word)) ? joined : renamed) || undefined;
}

function replaceParts(/** @type {string} */ full, /** @type {{from: string, to: string}[]} */ parts) {
  if (parts.every(({from, to}) => from === to)) {
    return full;
  }
  const left = parts.toSorted((a, b) => b.from.length - a.from.length);
  const pattern = new RegExp(`(?<!${CASED})(?:${left.map(({from}) => from.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|')})(?!${CASED})`, 'giu');
  return full.replace(pattern, (found) => {
    const at = left.findIndex(({from}) => from.toLowerCase() === found.toLowerCase());
    const [part] = at < 0 ? [] : left.splice(at, 1);
    return part && part.from !== part.to ? part.to : found;
  }).replace(/^[\s,]+|[\s,]+$|\s+(?=[\s,])/g, '');
}
