// Runs one benchmark in its own process: node run-one.mjs MODULE. Prints "@" and the report as JSON to standard output.
const { run } = await import(process.argv[2]);
try {
  process.stdout.write(`\n@${JSON.stringify(await run())}`, () => process.exit(0));
} catch (error) {
  if (error.name !== 'AbortError') throw error;
  console.error(error.message);
  process.exit(130);
}
