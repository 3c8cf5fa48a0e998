import {begin} from '../parts/dialog.js';
import {html} from '../parts/html.js';

/** @typedef {import('../parts/dialog.js').Question & {line: (values: any) => string}} Command */

/** What the dialogs' own buttons say. */
export const WORDS = {cancel: 'Cancel', copy: 'Copy', copied: 'Copied', show: 'Show password'};

/** A word of a command line, whatever a stranger wrote. */
export function word(/** @type {string} */ text) {
  const visible = text.replace(/\p{C}/gu, '');
  return /^[\w@%+=:,./-]+$/.test(visible) ? visible : `'${visible.replaceAll("'", "'\\''")}'`;
}

/** Several in one field, apart by spaces or commas. */
export const words = (/** @type {string} */ text) => text.split(/[\s,]+/).filter(Boolean);

/** The button of a command, which is asked for and shown before it is run. */
export const commandButton = (/** @type {Command} */ command, kind = '') => html`
  <button class=${kind} title=${command.title} @click=${() => begin({...command, run: async (values) => (await command.run(values)) || 'Done'})}>${command.button}</button>`;
