    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.224 s  server14 accepts job 1.
    15.251 s  server14 gets a busy signal for job 1.
   199.252 s  server14 gets a busy signal for job 1.
   383.253 s  server14 gets a busy signal for job 1.
   567.254 s  server14 gets a busy signal for job 1.
   610.000 s  server14 tells pc52 that job 1 has not been sent: it has expired (m).
   610.001 s  Job 1 fails after 10 min 00 s.
