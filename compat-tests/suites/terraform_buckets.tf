# A bucket with every setting that the store has. Each attribute that depends on `stage` changes in place.
variable "stage" {}

locals {
  first = var.stage == "one"
  days  = local.first ? 1 : 2
  id    = aws_s3_bucket.site.id
}

resource "aws_s3_bucket" "site" {
  bucket        = "terraform-site"
  force_destroy = true
  tags          = merge({ stage = var.stage }, local.first ? { "only at first" = "a b", also = "" } : {})
}

resource "aws_s3_bucket" "copy" {
  bucket        = "terraform-copy"
  force_destroy = true
}

resource "aws_s3_bucket" "locked" {
  bucket              = "terraform-locked"
  object_lock_enabled = true
}

resource "aws_s3_bucket_object_lock_configuration" "locked" {
  bucket = aws_s3_bucket.locked.id
  rule {
    default_retention {
      mode = "GOVERNANCE"
      days = local.days
    }
  }
}

resource "aws_s3_bucket_versioning" "site" {
  bucket = local.id
  versioning_configuration {
    status = "Enabled"
  }
}

resource "aws_s3_bucket_ownership_controls" "site" {
  bucket = local.id
  rule {
    object_ownership = local.first ? "ObjectWriter" : "BucketOwnerPreferred"
  }
}

resource "aws_s3_bucket_acl" "site" {
  bucket = aws_s3_bucket_ownership_controls.site.bucket
  acl    = local.first ? "public-read" : "private"
}

resource "aws_s3_bucket_public_access_block" "site" {
  bucket             = local.id
  ignore_public_acls = !local.first
}

resource "aws_s3_bucket_policy" "copy" {
  bucket = aws_s3_bucket.copy.id
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Sid       = var.stage
      Effect    = "Allow"
      Principal = { Service = ["logging.s3.amazonaws.com", "s3.amazonaws.com"] }
      Action    = "s3:PutObject"
      Resource  = "${aws_s3_bucket.copy.arn}/*"
    }]
  })
}

resource "aws_s3_bucket_cors_configuration" "site" {
  bucket = local.id
  cors_rule {
    allowed_methods = ["GET", "PUT"]
    allowed_origins = ["https://${var.stage}.example.com"]
    expose_headers  = ["ETag"]
  }
}

resource "aws_s3_bucket_server_side_encryption_configuration" "site" {
  bucket = local.id
  rule {
    apply_server_side_encryption_by_default {
      sse_algorithm = local.first ? "AES256" : "aws:kms"
    }
  }
}

resource "aws_s3_bucket_lifecycle_configuration" "site" {
  bucket = local.id
  rule {
    id     = "old"
    status = "Enabled"
    filter {
      prefix = "tmp/"
    }
    expiration {
      days = local.days
    }
    noncurrent_version_expiration {
      noncurrent_days = 7
    }
    abort_incomplete_multipart_upload {
      days_after_initiation = 1
    }
  }
}

resource "aws_s3_bucket_website_configuration" "site" {
  bucket = local.id
  index_document {
    suffix = "index.html"
  }
  error_document {
    key = "${var.stage}.html"
  }
}

resource "aws_s3_bucket_logging" "site" {
  bucket        = local.id
  target_bucket = aws_s3_bucket_policy.copy.bucket
  target_prefix = "${var.stage}/"
}

resource "aws_s3_bucket_inventory" "site" {
  bucket                   = local.id
  name                     = "all"
  included_object_versions = "All"
  schedule {
    frequency = local.first ? "Daily" : "Weekly"
  }
  destination {
    bucket {
      format     = "CSV"
      bucket_arn = aws_s3_bucket.copy.arn
    }
  }
}

resource "aws_s3_bucket_notification" "site" {
  bucket = local.id
  queue {
    queue_arn     = "arn:minio:sqs::terraform-hook:webhook"
    events        = ["s3:ObjectCreated:*"]
    filter_suffix = ".${var.stage}"
  }
}

resource "aws_s3_bucket_replication_configuration" "site" {
  bucket = aws_s3_bucket_versioning.site.bucket
  role   = "arn:aws:iam::000000000000:role/terraform-copy"
  rule {
    id     = "copy"
    status = "Enabled"
    filter {
      prefix = "${var.stage}/"
    }
    delete_marker_replication {
      status = "Disabled"
    }
    destination {
      bucket = aws_s3_bucket.copy.arn
    }
  }
}

resource "aws_s3_object" "index" {
  bucket  = aws_s3_bucket_versioning.site.bucket
  key     = "index.html"
  content = var.stage
  tags    = { stage = var.stage }
}
