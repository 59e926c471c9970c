// Fails unless package.json has the types of each WebJar in the pom that the first argument names.
import { readFileSync } from 'node:fs';

const packages = JSON.parse(readFileSync('package.json', 'utf8')).devDependencies;
const webJar = /org\.webjars\.npm<\/groupId>\s*<artifactId>(.+?)<\/artifactId>\s*<version>(.+?)</g;
const webJars = [...readFileSync(process.argv[2], 'utf8').matchAll(webJar)];
const major = (version) => version?.split('.')[0];

if (webJars.length === 0) {
  throw new Error(`${process.argv[2]} has no WebJars`);
}
for (const [, artifact, version] of webJars) {
  const name = artifact.replace(/^(.+)__/, '@$1/');
  // Separate type packages are not released for every version of their library.
  if (packages[name] !== version && major(packages[`@types/${name}`]) !== major(version)) {
    console.error(`checks/console/package.json lacks the types of ${name} ${version}`);
    process.exitCode = 1;
  }
}
