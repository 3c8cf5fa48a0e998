import {html, nothing} from '../parts/html.js';
import {change, state} from '../parts/state.js';
import {locale} from './translation.js';

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} label
 * @property {(row: Row) => unknown} cell
 * @property {string=} key makes the column sortable: by `value` in the browser, or else by the server, through sortOf()
 * @property {((row: Row) => string | number)=} value
 * @property {('numeric' | 'actions' | 'select' | 'nowrap')=} kind numbers sort in descending order first; buttons have a hidden label
 * @property {unknown=} heading shown in place of the label, such as a checkbox that selects all rows
 */

const collator = new Intl.Collator(locale, {numeric: true});

/**
 * The order that the user chose for a table; the key is empty until then.
 * @returns {{key: string, isDescending: boolean}}
 */
export const sortOf = (/** @type {string} */ name) => state.sorts?.[name] ?? {key: '', isDescending: false};

/**
 * A table whose rows become labelled blocks on a narrow screen. Nothing if it has no rows.
 * @template Row
 * @param {string} name identifies its sort order, and is its CSS class
 * @param {Column<Row>[]} columns
 * @param {Row[]} rows
 */
export const dataTable = (name, columns, rows) =>
  rows.length
    ? html`<div class="table"><table class=${name}>
        <thead><tr>${columns.map((column) => headingView(name, column))}</tr></thead>
        <tbody>${sorted(name, columns, rows).map((row) => html`<tr>${columns.map(({label, cell, kind}) =>
          html`<td class=${kind ?? nothing} data-label=${label}><bdi>${cell(row)}</bdi></td>`)}</tr>`)}</tbody></table></div>`
    : '';

/** @type {<Row>(name: string, columns: Column<Row>[], rows: Row[]) => Row[]} */
function sorted(name, columns, rows) {
  const {key, isDescending} = sortOf(name);
  const value = columns.find((column) => column.key === key)?.value;
  return value ? rows.toSorted((a, b) => (isDescending ? -1 : 1) * compare(value(a), value(b))) : rows;
}

const compare = (/** @type {string | number} */ a, /** @type {string | number} */ b) =>
  typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b));

/** @type {<Row>(name: string, column: Column<Row>) => unknown} */
function headingView(name, {label, key, value, kind, heading}) {
  if (!key) {
    return html`<th class=${kind ?? nothing}>${heading}<span class=${kind === 'select' || kind === 'actions' ? 'unseen' : nothing}>${label}</span></th>`;
  }
  const current = sortOf(name);
  const sort = () => {
    change({sorts: {...state.sorts, [name]: {key, isDescending: current.key === key ? !current.isDescending : kind === 'numeric'}}});
    if (!value) {
      dispatchEvent(new Event('changed'));
    }
  };
  const order = current.isDescending ? 'descending' : 'ascending';
  return html`<th class=${kind ?? nothing} aria-sort=${current.key === key ? order : nothing}><button type="button" @click=${sort}>${label}</button></th>`;
}

/** A dataTable that is not sortable, from headings and rows of cells. */
export const plainTable = (/** @type {string} */ name, /** @type {string[]} */ headings, /** @type {unknown[][]} */ rows) =>
  dataTable(name, headings.map((label, index) => ({label, cell: (/** @type {unknown[]} */ row) => row[index]})), rows);
