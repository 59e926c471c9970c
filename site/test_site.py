"""Tests the built site in Chromium, and shows that a faulty page stops the build. site/check runs this file."""

import shutil
import subprocess
import sys
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread
from unittest import TestCase

from playwright.sync_api import Route, expect, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
SITE = ROOT / "build/site"


class QuietHandler(SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None:
        pass


class BrowserTest(TestCase):
    """Each test also fails on a script error, a missing file, or a request outside the site."""

    def setUp(self) -> None:
        # The site is not at the server's root, because it must work under any path.
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), partial(QuietHandler, directory=SITE.parent)))
        Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}/site/"

        chromium = shutil.which("chromium") or self.fail("There is no chromium on the PATH.")
        browser = self.enterContext(sync_playwright()).chromium.launch(
            executable_path=chromium, args=["--disable-gpu", "--disable-quic"]
        )
        expect.set_options(timeout=30_000)
        self.faults: list[str] = []
        self.page = self.enterContext(browser).new_page(base_url=self.url)
        self.page.context.route(lambda url: not url.startswith(self.url), self.refuse)
        self.page.on("pageerror", lambda error: self.faults.append(error.message))
        self.page.on("response", lambda response: self.faults.append(response.url) if response.status >= 400 else None)

    def refuse(self, route: Route) -> None:
        self.faults.append(route.request.url)
        route.abort()

    def tearDown(self) -> None:
        self.assertEqual(self.faults, [])

    def test_the_search_finds_a_flag_a_metric_and_an_error(self) -> None:
        self.page.goto("index.html")
        for query, page in [
            ("--max-txn-ops", "reference/flags.html"),
            ("etcd_server_has_leader", "reference/metrics.html"),
            ("Error: etcdserver: mvcc: database space exceeded", "troubleshooting.html#the-database-is-full"),
        ]:
            self.page.fill(".sidebar-search", query)
            self.page.press(".sidebar-search", "Enter")
            self.page.locator(f"#search a[href*='{page}']").first.click()
            self.page.wait_for_url(f"**/{page}*")
            expect(self.page.locator("article")).to_contain_text(query.split(": ")[-1])

    def test_the_navigation_leads_to_the_javadoc(self) -> None:
        self.page.goto("index.html")
        for link in ["Javadoc", "the Javadoc of all public libraries", "dev.kvorum.embed", "Kvorum"]:
            self.page.get_by_role("link", name=link, exact=True).first.click()
        expect(self.page.locator("h1")).to_contain_text("Class Kvorum")


class FilesTest(TestCase):
    def test_no_page_embeds_a_file_of_another_host(self) -> None:
        embedding = r"""(<link [^>]*href=|<[^>]* src(set)?=|url\(|@import )["']?(https?:)?//"""
        for file in [*SITE.rglob("*.html"), *SITE.rglob("*.css")]:
            self.assertNotRegex(file.read_text(encoding="utf-8"), embedding, file)

    def test_broken_links_and_unlisted_pages_stop_the_build(self) -> None:
        source = Path(self.enterContext(TemporaryDirectory()))
        (source / "site").mkdir()
        (source / "site/navigation.yml").write_text("root: README")
        (source / "unlisted.md").write_text("# Title")
        (source / "README.md").write_text(
            "# Title\n[a](no-page.md) [b](#no-anchor) [c](README.md#no-heading) [d](no-directory) ![e](no-image.svg)"
        )
        command = [sys.executable, "-m", "sphinx", "--fail-on-warning", "--conf-dir", str(ROOT / "site"), ".", "build"]
        build = subprocess.run(command, cwd=source, capture_output=True, text=True, check=False)
        self.assertEqual(build.returncode, 1)
        for fault in ["no-page", "no-anchor", "no-heading", "no-directory", "no-image", "unlisted.md"]:
            self.assertIn(fault, build.stderr)
