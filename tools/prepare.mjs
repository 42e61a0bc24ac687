/**
 * npm cannot install a subfolder of a Git repository, so the root package stands for packages/cli: it has the same name, and its `bin`,
 * `exports` and `files` point there. npm runs this script in its clone before it packs the root.
 */
import { execSync } from 'node:child_process'
import { cpSync, existsSync } from 'node:fs'

// The tasks of set-up.mjs build what they need.
if (process.env.PREFLIGHT_SKIP_PREPARE === '1') process.exit(0)

// npm runs the script twice for one installation. The manifest is the last file that the bundler writes.
if (!existsSync('packages/cli/oclif.manifest.json')) {
  if (!existsSync('node_modules/esbuild')) {
    console.error(
      'Cannot build restate-preflight: npm does not install the build tools with --global or --omit=dev.\n' +
        'Run `npm run release` in a checkout, and install the file in release/ instead.',
    )
    process.exit(1)
  }
  execSync('npm run build', { cwd: 'packages/cli', stdio: 'inherit' })
}

// Configuration files refer to node_modules/restate-preflight/dist/schema.
cpSync('packages/cli/dist/schema', 'dist/schema', { recursive: true })
