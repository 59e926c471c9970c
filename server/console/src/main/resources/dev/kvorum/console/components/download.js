/**
 * Lets the browser save a file.
 * @param {string} name is reduced to characters that every file system takes
 * @param {BlobPart[]} parts
 */
export function download(name, parts) {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  link.download = name.slice(-100).replace(/[^\w.-]/g, '_');
  link.click();
  URL.revokeObjectURL(link.href);
}
