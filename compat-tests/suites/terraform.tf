# Every attribute that depends on `stage` changes in place.
variable "stage" {}

# The address comes from AWS_ENDPOINT_URL. With a block `endpoints`, the provider takes seconds for each validation.
provider "aws" {
  skip_metadata_api_check = true
}

locals {
  first = var.stage == "one"
  read = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "s3:GetObject", Resource = "arn:aws:s3:::${var.stage}/$${aws:username}/*" }]
  })
}

data "aws_iam_policy" "read_only" {
  name = "AmazonS3ReadOnlyAccess"
}

resource "aws_iam_policy" "read" {
  name        = "tf-read"
  description = "Reads a home prefix."
  policy      = local.read
  tags        = { (var.stage) = "yes" }
}

resource "aws_iam_user" "ann" {
  name                 = "tf-ann"
  path                 = "/${var.stage}/"
  permissions_boundary = local.first ? data.aws_iam_policy.read_only.arn : null
  force_destroy        = true
  tags                 = { (var.stage) = "yes" }
}

resource "aws_iam_access_key" "ann" {
  user   = aws_iam_user.ann.name
  status = local.first ? "Active" : "Inactive"
}

resource "aws_iam_group" "staff" {
  name = "tf-staff"
  path = "/${var.stage}/"
}

resource "aws_iam_group_membership" "staff" {
  name  = "tf-staff"
  group = aws_iam_group.staff.name
  users = [aws_iam_user.ann.name]
}

resource "aws_iam_role" "ci" {
  name                 = "tf-ci"
  description          = var.stage
  max_session_duration = local.first ? 3600 : 7200
  tags                 = { (var.stage) = "yes" }
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Sid = var.stage, Effect = "Allow", Action = "sts:AssumeRole", Principal = { AWS = "arn:aws:iam::000000000000:root" } }]
  })
}

resource "aws_iam_user_policy" "own" {
  name   = "own"
  user   = aws_iam_user.ann.name
  policy = local.read
}

resource "aws_iam_group_policy" "own" {
  name   = "own"
  group  = aws_iam_group.staff.name
  policy = local.read
}

resource "aws_iam_role_policy" "own" {
  name   = "own"
  role   = aws_iam_role.ci.name
  policy = local.read
}

resource "aws_iam_user_policy_attachment" "read" {
  user       = aws_iam_user.ann.name
  policy_arn = aws_iam_policy.read.arn
}

resource "aws_iam_group_policy_attachment" "read" {
  group      = aws_iam_group.staff.name
  policy_arn = aws_iam_policy.read.arn
}

resource "aws_iam_role_policy_attachment" "read" {
  role       = aws_iam_role.ci.name
  policy_arn = data.aws_iam_policy.read_only.arn
}

# Nothing contacts this address.
resource "aws_iam_openid_connect_provider" "id" {
  url             = "https://id.test/realm"
  client_id_list  = ["always", var.stage]
  thumbprint_list = [sha1(var.stage)]
  tags            = { (var.stage) = "yes" }
}

output "key" {
  value = aws_iam_access_key.ann.id
}
