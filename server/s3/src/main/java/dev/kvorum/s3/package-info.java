/// The store for backups on S3: start at [dev.kvorum.s3.S3Store]. `docs/adr/0021` explains the settings of the AWS SDK.
@NullMarked
package dev.kvorum.s3;

import org.jspecify.annotations.NullMarked;
