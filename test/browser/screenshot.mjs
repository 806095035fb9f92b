// Takes the README's screenshot of the dashboard, for bin/docs --pictures.
// usage: screenshot.mjs URL FILE

import { chromium } from "playwright-core";

const [url, path] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--no-sandbox"] });
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  page.setDefaultTimeout(90000);
  await page.goto(url);
  await page.locator("#failovers details[open] .bar").first().waitFor();
  await page.screenshot({ path });
} finally {
  await browser.close();
}
