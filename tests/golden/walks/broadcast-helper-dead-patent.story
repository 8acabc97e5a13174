    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.000 s  pc52 submits job 5 to server16, a fax for ws55 (a).
    10.892 s  pc52 submits job 2 to server14, a fax for fax58: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 3 to server14, a fax for fax59: only the header, as the pages are already there (a).
    10.892 s  pc52 submits job 4 to server14, a fax for pc53: only the header, as the pages are already there (a).
    10.893 s  server14 accepts job 1.
    10.893 s  server14 accepts job 2.
    10.893 s  server14 accepts job 3.
    10.893 s  server14 accepts job 4.
    10.894 s  server14 notifies pc53 that job 4 has been received (e).
    10.895 s  server16 accepts job 5.
    10.896 s  server16 notifies ws55 that job 5 has been received (e).
    12.948 s  server14 finds no idle line for job 2 and asks server15 and server16 (i, round 1).
    12.948 s  server14 finds no idle line for job 3 and asks server15 and server16 (i, round 2).
    12.950 s  server15 has an idle line and offers server14 a line for job 2 (j).
    12.950 s  server15 has an idle line and offers server14 a line for job 3 (j).
    12.952 s  server16 has an idle line and offers server14 a line for job 2 (j).
    12.952 s  server16 has an idle line and offers server14 a line for job 3 (j).
    12.956 s  server14 hands job 2 over to server15 via the LAN (k).
    13.019 s  server14 hands job 3 over to server15 via the LAN: only the header, as the pages are already there (k).
    26.715 s  server14 starts sending job 1 to fax57 (k).
    26.788 s  server15 starts sending job 2 to fax58 (k).
    30.000 s  server16 goes down.
    43.859 s  Page 1 of job 1 is confirmed at server14.
    43.932 s  Page 1 of job 2 is confirmed at server15.
    91.568 s  Page 2 of job 1 is confirmed at server14.
    91.568 s  Job 1 is delivered after 1 min 22 s.
    91.641 s  Page 2 of job 2 is confirmed at server15.
    91.641 s  Job 2 is delivered after 1 min 22 s.
    93.896 s  server14 tells pc52 that job 1 has been sent (m).
    93.969 s  server15 tells server14 that job 2 has been sent (m).
    93.970 s  server14 tells pc52 that job 2 has been sent (m).
   107.737 s  server15 starts sending job 3 to fax59 (k).
   124.880 s  Page 1 of job 3 is confirmed at server15.
   130.895 s  pc53 asks server14 for the image of job 4 (f).
   132.949 s  server14 sends pc53 the image of job 4 (a).
   133.397 s  Job 4 is delivered after 2 min 03 s.
   172.589 s  Page 2 of job 3 is confirmed at server15.
   172.589 s  Job 3 is delivered after 2 min 43 s.
   174.917 s  server15 tells server14 that job 3 has been sent (m).
   174.918 s  server14 tells pc52 that job 3 has been sent (m).
   190.897 s  ws55 asks server16 for the image of job 5 (f).
   790.897 s  ws55 asks server16 for the image of job 5 (f).
   900.000 s  Job 5 is lost: no copy of it remains.
