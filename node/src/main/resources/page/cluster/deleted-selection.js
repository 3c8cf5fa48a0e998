// What the ticked rows of a list of deleted items mean. A folder has no id, and stands for all that was in or below it.

/** @typedef {Pick<Api.DeletedItem, 'id' | 'folder'>} Item */

/** Whether an item comes back with one of the ticked folders. */
export const isInFolder = (/** @type {Item} */ item, /** @type {Item[]} */ ticked) =>
  ticked.some(({id, folder}) => !id && (item.folder.startsWith(`${folder}/`) || (item.folder === folder && item.id !== '')));

/** The selections to restore, one for each request. Without ticks, that is everything. */
export function selections(/** @type {Item[]} */ ticked) {
  const outermost = ticked.filter((item) => !isInFolder(item, ticked));
  const ids = outermost.map(({id}) => id).filter(Boolean);
  const folders = outermost.filter(({id}) => !id).map(({folder}) => ({folder}));
  return ids.length || !folders.length ? [...folders, {ids}] : folders;
}
